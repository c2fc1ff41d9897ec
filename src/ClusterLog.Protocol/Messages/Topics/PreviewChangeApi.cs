using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What a preview is about.</summary>
internal enum PreviewKind : byte
{
    None = 0,
    Topic = 1,
    Subscription = 2,
    Queue = 3,
}

/// <summary>Checks the creation or change of a topic or subscription, and changes nothing.</summary>
/// <param name="Kind">1: a topic. 2: a subscription. 3: a queue's subscription. 0: return only <c>user</c>.</param>
/// <param name="Settings">At most 256, as for a creation or a change.</param>
/// <param name="Partitions">Of a topic. 0, or at most the current count: unchanged.</param>
/// <param name="Replicas">Of a topic. 0: unchanged.</param>
/// <param name="ValuesOnly">Apply the settings to the defaults even if the resource exists, and check no more.</param>
[WireRequest<PreviewChangeResponse>(150)]
internal sealed partial record PreviewChangeRequest(
    PreviewKind Kind,
    string Name,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    int Partitions,
    int Replicas,
    bool ValuesOnly);

/// <summary>What the change would do, according to the answering broker's metadata.</summary>
/// <param name="User">The caller's user name.</param>
/// <param name="Current">All settings now. Empty if the resource does not exist.</param>
/// <param name="Result">All settings after the change. Empty if they are invalid.</param>
/// <param name="Problems">Why it would fail, by setting, <c>partitions</c>, <c>replicas</c> or the empty key.</param>
/// <param name="Denial">The right that the caller lacks to make the change, as a message; otherwise empty.</param>
[WireRecord]
internal sealed partial record PreviewChangeResponse(
    string User,
    IReadOnlyList<KeyValuePair<string, string>> Current,
    IReadOnlyList<KeyValuePair<string, string>> Result,
    IReadOnlyList<KeyValuePair<string, string>> Problems,
    string Denial);
