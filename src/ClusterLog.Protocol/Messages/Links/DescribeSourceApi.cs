using System.Buffers;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Describes topics to a link, including every change committed before the request.</summary>
/// <param name="Patterns">Selects the visible topics that match. <c>*</c> stands for any text. At most 1,000.</param>
/// <param name="Names">Selects further topics. A name that the caller may not describe gets AccessDenied.</param>
/// <param name="Groups">Group patterns, only for <c>seesAllGroups</c>. At most 1,000.</param>
/// <param name="WithSettings">Whether to return the topics' settings.</param>
[WireRequest<DescribeSourceResponse>(214)]
internal sealed partial record DescribeSourceRequest(
    IReadOnlyList<string> Patterns, IReadOnlyList<string> Names, IReadOnlyList<string> Groups, bool WithSettings);

/// <summary>The cluster as a link sees it.</summary>
/// <param name="FirstClusterId">The id before any recovery from a lost majority.</param>
/// <param name="Topics">Without internal and temporary topics, and those that are being restored.</param>
/// <param name="Coordinators">The leader of each group coordinator; 0: unknown.</param>
[WireRecord]
internal sealed partial record DescribeSourceResponse(
    long ClusterId,
    long FirstClusterId,
    IReadOnlyList<MetadataBroker> Brokers,
    IReadOnlyList<DescribedSourceTopic> Topics,
    IReadOnlyList<int> Coordinators,
    SourceRights Rights);

/// <summary>One topic of a link's source.</summary>
/// <param name="Error">0, or AccessDenied; the other fields are then empty.</param>
/// <param name="CreatedAt">The metadata entry that created it.</param>
/// <param name="Leaders">The leader of each partition; 0: unknown.</param>
/// <param name="IsReadable">Whether the caller may fetch its records.</param>
/// <param name="RecordBytesMax">Its effective record size limit.</param>
/// <param name="Settings">In the form in which the metadata stores them.</param>
[WireRecord]
internal sealed partial record DescribedSourceTopic(
    string Name,
    ErrorCode Error,
    Guid Id,
    long CreatedAt,
    IReadOnlyList<int> Leaders,
    bool IsReadable,
    int RecordBytesMax,
    ReadOnlySequence<byte> Settings)
{
    /// <summary>For a mirror topic, the id of the cluster that it copies.</summary>
    [WireOptional]
    public string MirrorOf { get; init; } = "";

    /// <summary>Whether the caller's rights and the feature level allow DemoteTopic.</summary>
    [WireOptional]
    public bool MayDemote { get; init; }

    /// <summary>Whether it is demoted. The settings leave that out.</summary>
    [WireOptional]
    public bool IsDemoted { get; init; }

    /// <summary>For a topic that is or was a mirror, or was restored, what its message ids are derived from.</summary>
    [WireOptional]
    public TopicLineage? Lineage { get; init; }
}

/// <summary>What the caller may see, so that it need not provoke denials.</summary>
/// <param name="IsEnforced">Whether this broker enforces ACLs.</param>
/// <param name="SeesCluster">Whether it may list all ACLs and users.</param>
/// <param name="SeesAllTopics">Whether it may describe every topic that a pattern with <c>*</c> can match.</param>
/// <param name="SeesAllGroups">Whether it may describe every group that <c>groups</c> can match.</param>
[WireRecord]
internal sealed partial record SourceRights(bool IsEnforced, bool SeesCluster, bool SeesAllTopics, bool SeesAllGroups);
