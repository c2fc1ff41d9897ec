namespace ClusterLog.Protocol.Text;

/// <summary>What the CLI and the console say about the letters that a redrive or purge had to skip.</summary>
internal static class HeldLetters
{
    /// <summary>Empty if there are none.</summary>
    public static string Describe(long count) => count == 0
        ? string.Empty
        : $"Skipped {HumanFormat.Count(count, "dead letter")} held by a consumer of the dead-letter queue. "
            + "Try again after the lease or visibility timeout has ended.";
}
