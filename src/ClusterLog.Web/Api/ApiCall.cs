using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Client.Consuming;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Api;

/// <summary>What every route handler gets: the caller's client, and a token that ends with the request or the session.</summary>
internal sealed record ApiCall(ClientLease Lease, TimeProvider Time, CancellationToken Aborted)
{
    private static readonly ConvertedPayload Busy =
        new(ErrorCode.TooManyRequests, "The broker is sending too many large records to other clients.");

    /// <inheritdoc cref="ILocalBroker.WasRecovered"/>
    public bool WasRecovered { get; init; }

    /// <summary>Resolves the queue names of a body or a query. Those of the path are resolved already.</summary>
    public required RequestNames Names { get; init; }

    /// <summary>Counts the large records of the response until it is written.</summary>
    public required LargeResponses.Share Memory { get; init; }

    public ClusterLogClient Client => Lease.Client;

    public Admin Admin => Client.Admin;

    public SecurityAdmin Security => Admin.Security;

    public static ValueTask<ApiCall?> BindAsync(HttpContext context) => new(context.Features.Get<ApiCall>());

    /// <summary>Reads records, and decodes them if the request asks for it.</summary>
    public IAsyncEnumerable<DecodedRecord> Read(
        Func<CancellationToken, IAsyncEnumerable<ConsumedRecord>> read,
        bool decode,
        CancellationToken cancellationToken) => decode
            ? new RecordDecoder(Admin.Schemas).ReadAsync(read, cancellationToken)
            : read(cancellationToken).Select(static record => new DecodedRecord(record));

    /// <summary>The records of a response, decoded if the request asks for it.</summary>
    public async Task<List<RecordJson>> ToJsonAsync(List<ConsumedRecord> records, bool decode)
    {
        var decoded = decode
            ? await new RecordDecoder(Admin.Schemas).DecodePageAsync(records, Aborted)
            : records.ConvertAll(static record => new DecodedRecord(record));

        // Without room for the JSON, the records are still sent: they may be leased.
        var hasRoom = Memory.TryHold(decoded.Sum(static one => (long)one.TotalBytes));
        return decoded.ConvertAll(one => new RecordJson(hasRoom ? one : WithoutJson(one)));
    }

    private static DecodedRecord WithoutJson(DecodedRecord decoded) =>
        new(decoded.Record, decoded.Key is null ? null : Busy, decoded.Value is null ? null : Busy);

    private DateTimeOffset ClusterNow => Lease.Client.Options.TimeProvider.GetUtcNow();

    public StartPosition Position(string text) => StartPositionParser.TryParse(text, ClusterNow, out var position)
        ? position
        : throw new ArgumentException(
            $"'{PrintableText.Shorten(text)}' is not a position. Expected {StartPositionParser.Expected}.");
}
