using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a subject or one of its versions.</summary>
/// <param name="ChangeId">Random; a retry repeats it.</param>
/// <param name="Number">The version, -1 for the latest, or nil for the whole subject.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<DeleteSchemasResponse>(190)]
internal sealed partial record DeleteSchemasRequest(
    long ChangeId, string Subject, int? Number, bool IsPermanent, int TimeoutMs);

/// <summary>The deletion is committed.</summary>
/// <param name="Versions">Those that it deleted.</param>
[WireRecord]
internal sealed partial record DeleteSchemasResponse(IReadOnlyList<int> Versions);
