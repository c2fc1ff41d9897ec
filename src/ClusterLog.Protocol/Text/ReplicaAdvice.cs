namespace ClusterLog.Protocol.Text;

/// <summary>The warning about even replica counts, which is the same in the log, the CLI and the console.</summary>
internal static class ReplicaAdvice
{
    /// <summary>Whether one replica less would tolerate as many failures.</summary>
    public static bool IsEven(int replicas) => replicas > 0 && replicas % 2 == 0;

    /// <summary>Null for an odd count.</summary>
    /// <param name="subject">Such as "Topic 'orders'".</param>
    /// <param name="replicas">Its replica count.</param>
    public static string? Warning(string subject, int replicas)
    {
        if (!IsEven(replicas))
        {
            return null;
        }

        var failures = replicas / 2;
        return $"{subject} has {replicas} replicas and is unavailable when {failures} of them "
            + $"{(failures == 1 ? "is" : "are")} down, because it needs a majority. "
            + $"Use an odd count, such as {replicas + 1}.";
    }
}
