using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists the channels or patterns that have subscribers, ordered by name.</summary>
/// <param name="Filter">A pattern for the names.</param>
/// <param name="From">The lowest name. For the next page, append a zero byte to the last name.</param>
/// <param name="Keys">If not empty, counts exactly these, and ignores the other fields. At most 1,000.</param>
[WireRequest<ListChannelsResponse>(237)]
internal sealed partial record ListChannelsRequest(
    [WireField(Defined = true)] ChannelKind Kind,
    ReadOnlyMemory<byte> Filter,
    ReadOnlyMemory<byte> From,
    IReadOnlyList<ChannelKey> Keys);

/// <summary>Up to 1,000 names. A shorter page is the last.</summary>
[WireRecord]
internal sealed partial record ListChannelsResponse(IReadOnlyList<ChannelCount> Channels);
