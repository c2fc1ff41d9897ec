namespace ClusterLog.Protocol.Text;

/// <summary>What the CLI and the console say about the letters that a redrive or purge had to skip.</summary>
internal static class HeldLetters
{
    /// <summary>Empty if there are none.</summary>
    public static string Describe(long count) => count == 0
        ? string.Empty
        : $"Skipped {HumanFormat.Count(count, "dead letter")} held by a consumer of the dead-letter queue. "
            + "Try again after the lease or visibility timeout has ended.";

    /// <summary>Why a redrive or a purge is refused on a former primary.</summary>
    public static string DescribeDemoted(string queue, string reason) =>
        $"The dead letters of '{queue}' cannot be redriven or purged, because their queue or topic was demoted: "
        + reason;

    /// <summary>Why a redrive or a purge is refused on a standby.</summary>
    public static string DescribeMirrored(string queue, string link) =>
        $"The dead letters of '{queue}' cannot be redriven or purged while link '{link}' mirrors their queue or topic. "
        + "Do that at the source, or promote the queue and its dead-letter topic first.";
}
