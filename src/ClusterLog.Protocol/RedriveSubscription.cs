namespace ClusterLog.Protocol;

/// <summary>The subscription to the dead letters of another one, in which those are done that were redriven or purged.</summary>
internal static class RedriveSubscription
{
    /// <summary>What its name has behind that of the other one.</summary>
    public const string Suffix = ".redrive";

    /// <summary>Follows the name of a queue or group in that of its default dead-letter topic.</summary>
    internal const string TopicSuffix = ".dead";

    /// <summary>The name of the one to the letters of this subscription.</summary>
    public static string NameOf(string subscription) => subscription + Suffix;
}
