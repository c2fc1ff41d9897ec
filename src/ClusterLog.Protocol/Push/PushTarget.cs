using System.Buffers;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Push;

/// <summary>
/// The catalog entry that makes brokers push a subscription. A second entry, which is never listed, holds the signing key.
/// <code>
/// [url, concurrency, timeoutMs, [forwardedHeader ...], format?]
/// </code>
/// </summary>
internal sealed record PushTarget(Uri Url, int Concurrency, long TimeoutMs, IReadOnlyList<string> ForwardHeaders)
{
    public const string Kind = "push";

    /// <summary>Other than raw only from feature level 30.</summary>
    public PushFormat Format { get; init; }

    /// <summary>Whether the URL is stored as it was typed, if that is printable ASCII, and not normalized.</summary>
    public bool KeepsUrlText { get; init; }

    public static CatalogKey KeyOf(string subscription) => new(Kind, AclResourceType.Subscription, subscription);

    public static CatalogKey SecretKeyOf(string subscription) => KeyOf(subscription) with { Kind = "secret/push" };

    /// <summary>Null if malformed or invalid.</summary>
    public static PushTarget? Decode(ReadOnlyMemory<byte> value)
    {
        var reader = new WireReader(value);
        var optional = WireArray.ReadHeader(ref reader, 4);
        var (text, concurrency, timeoutMs, headers) = (reader.ReadString(), reader.ReadInt32(), reader.ReadInt64(), WireList.ReadStrings(ref reader));
        var format = optional > 0 ? (PushFormat)reader.ReadInt32() : PushFormat.Raw;
        var target = reader.Ok && Uri.TryCreate(text, UriKind.Absolute, out var url)
            ? new PushTarget(url, concurrency, timeoutMs, headers) { Format = format }
            : null;
        return target?.FindError() is null ? target : null;
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(Format == PushFormat.Raw ? 4 : 5);
        var isPlain = Url.OriginalString is { Length: <= 2048 } text && text.All(static c => c is > ' ' and <= '~');
        writer.Write(KeepsUrlText && isPlain ? Url.OriginalString : Url.AbsoluteUri);
        writer.Write(Concurrency);
        writer.Write(TimeoutMs);
        WireList.WriteStrings(ref writer, ForwardHeaders);
        if (Format != PushFormat.Raw)
        {
            writer.Write((int)Format);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    public string? FindError() => this switch
    {
        _ when !Url.IsAbsoluteUri || Url is not { Scheme: "http" or "https", UserInfo: "", AbsoluteUri.Length: <= 2048 } || !Url.Host.All(char.IsAscii) =>
            "A push URL must be http or https, with an ASCII host, no user or password, and at most 2048 characters.",
        { Format: < PushFormat.Raw or > PushFormat.PubSubHeaders } => "The push format is unknown.",
        { Concurrency: < 1 or > 64 } => "Push concurrency must be 1 to 64.",
        { TimeoutMs: < 100 or > 600_000 } => "A push timeout must be 100ms to 10m.",
        _ when ForwardHeaders.Count > 32 || !ForwardHeaders.All(static name => IsCustomHeader(name is [.. var prefix, '*'] ? prefix : name)) =>
            "Up to 32 headers can be forwarded. Each name starts with 'x-', has only letters, digits and '-', and may end in '*'.",
        _ => null,
    };

    public bool Forwards(string header) => IsCustomHeader(header) && ForwardHeaders.Any(name => name is [.. var prefix, '*']
        ? header.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)
        : header.Equals(name, StringComparison.OrdinalIgnoreCase));

    // Other names could change the request's framing, host or signature.
    private static bool IsCustomHeader(string name) => name is ['x' or 'X', '-', ..] && name.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-');
}
