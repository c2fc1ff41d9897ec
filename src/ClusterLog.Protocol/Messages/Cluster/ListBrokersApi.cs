using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists the brokers, as the answering broker knows them.</summary>
[WireRequest<ListBrokersResponse>(14)]
internal sealed partial record ListBrokersRequest;

/// <summary>The brokers of the cluster.</summary>
/// <param name="ClusterId">Random; 0 until assigned.</param>
/// <param name="ControllerId">The metadata leader; 0: unknown.</param>
/// <param name="MetadataVersion">The version that the listing reflects.</param>
/// <param name="Brokers">By id.</param>
/// <param name="FeatureLevel">
/// The cluster's <see href="docs/operations/upgrading.md#feature-levels">feature level</see>.
/// </param>
[WireRecord]
internal sealed partial record ListBrokersResponse(
    long ClusterId, int ControllerId, long MetadataVersion, IReadOnlyList<ListedBroker> Brokers, int FeatureLevel);
