using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads the subscriptions of some topics, and the routes that lead to them, for a link.</summary>
/// <param name="Topics">Those that the caller may not describe are ignored.</param>
/// <param name="AllRoutes">Also read the durable routes that lead to none of these topics.</param>
/// <param name="KnownVersion">From an earlier response for the same topics; 0 for none.</param>
/// <param name="KnownHash">Of the definitions that the caller has; 0 for none.</param>
/// <param name="Offset">How many bytes of the definitions the caller has read so far.</param>
[WireRequest<ReadQueueDefinitionsResponse>(218)]
internal sealed partial record ReadQueueDefinitionsRequest(
    IReadOnlyList<string> Topics, bool AllRoutes, long KnownVersion, long KnownHash, int Offset);

/// <summary>A part of the encoded definitions.</summary>
/// <param name="Version">The version of the metadata.</param>
/// <param name="Hash">Of all parts. If it changes between two parts, start again.</param>
/// <param name="SizeBytes">Of all parts; 0 if the caller has these definitions.</param>
/// <param name="Part">At most 1 MiB, from the offset on.</param>
[WireRecord]
internal sealed partial record ReadQueueDefinitionsResponse(
    long Version, long Hash, int SizeBytes, ReadOnlyMemory<byte> Part);
