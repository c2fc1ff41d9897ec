using System.Text;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Channels;

/// <summary>A channel or a pattern.</summary>
/// <param name="Name">Any bytes, at most 1,024. ACLs read them as UTF-8.</param>
[WireRecord]
internal sealed partial record ChannelKey([WireField(Defined = true)] ChannelKind Kind, ReadOnlyMemory<byte> Name)
{
    public static ChannelKey Of(ChannelKind kind, string name) => new(kind, Encoding.UTF8.GetBytes(name));

    public bool Equals(ChannelKey? other) => Kind == other?.Kind && Name.Span.SequenceEqual(other.Name.Span);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.Add(Kind);
        hash.AddBytes(Name.Span);
        return hash.ToHashCode();
    }

    /// <summary>The name as text. Bytes that are not UTF-8 become U+FFFD.</summary>
    public override string ToString() => Encoding.UTF8.GetString(Name.Span);
}
