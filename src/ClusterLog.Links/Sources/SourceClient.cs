namespace ClusterLog.Links.Sources;

/// <summary>An application that uses a topic at the source.</summary>
/// <param name="Description">For the operator, such as "producer 'billing' at 10.0.0.7".</param>
internal sealed record SourceClient(string Topic, string Description);

/// <summary>A member of a consumer group or share group at the source.</summary>
/// <param name="Topics">Those that it subscribes to or is assigned.</param>
/// <param name="UsesOffsets">False if it may belong to a share group, which must not get committed offsets.</param>
internal sealed record SourceMember(
    string Group, string ClientName, string Host, IReadOnlyList<string> Topics, bool UsesOffsets);
