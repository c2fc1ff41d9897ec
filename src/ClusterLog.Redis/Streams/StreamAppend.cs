using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Redis.Streams;

/// <summary>XADDs to one stream that are stored as one batch, and followed by one trim.</summary>
internal sealed class StreamAppend(RedisSession session, StreamKey key) : IDeferredReply, IDisposable
{
    /// <summary>Half of the default frame size.</summary>
    public const int BatchBytesMax = 4 << 20;

    /// <summary>More than a record's header and its encoding take.</summary>
    private const int RecordOverheadBytes = 64;

    private readonly RespWriter _buffer = new();
    private readonly List<EncodedEntry> _entries = [];
    private readonly EndLookups _ends = session.Gateway.Services.GetRequiredService<EndLookups>();
    private EndLookups.Write? _write;
    private int _written;

    public StreamKey Key => key;

    public TrimRule Rule { get; private set; }

    /// <summary>Whether the entries replace those of the stream, because a DEL precedes them.</summary>
    public bool Replaces { get; set; }

    /// <summary>Whether their commit empties the stream, because a DEL follows them.</summary>
    public bool IsDiscarded { get; set; }

    public int Count => _entries.Count;

    public long Bytes => _buffer.Length + ((long)Count * RecordOverheadBytes);

    public int LargestBytes { get; private set; }

    /// <summary>A report per entry, or null if NOMKSTREAM found no stream. Set it to store them otherwise.</summary>
    public Task<DeliveryReport[]?>? Outcome { get; set; }

    /// <summary>Checks an XADD's syntax, and returns its options and the index of its first field.</summary>
    public static (TrimRule Rule, int FirstField) Parse(Arguments arguments)
    {
        var rule = TrimRule.Parse(arguments, out var idAt);
        var isExplicit = idAt < arguments.Count && arguments[idAt] is not [(byte)'*'];
        if (isExplicit)
        {
            _ = StreamIds.Parse(arguments[idAt].EndsWith("-*"u8) ? arguments[idAt][..^2] : arguments[idAt]);
        }

        var words = arguments.Count - idAt - 1;
        return words < 2 || words % 2 == 1 ? throw RedisException.Arity("xadd")
            : isExplicit ? throw new RedisException("ERR Explicit IDs are not supported. Use * to get the next ID")
            : (rule, idAt + 1);
    }

    /// <summary>An XADD that fails this way still trims, so that a capped stream can free its space.</summary>
    public static bool LacksSpace(ClusterLogException? error) =>
        error?.Code is ErrorCode.TenantLimitExceeded or ErrorCode.StorageFull;

    public void Add(Arguments arguments, TrimRule rule, int firstField)
    {
        if (rule.Trims && !Rule.Trims)
        {
            session.Authorize(AclResourceType.Topic, key.Topic, AclOperation.Delete);
        }

        var start = _buffer.Length;
        _entries.Add(EntryEncoder.Encode(arguments, firstField, _buffer));
        (Rule, LargestBytes) = (rule, Math.Max(LargestBytes, _buffer.Length - start + RecordOverheadBytes));
    }

    public void Start() => Outcome ??= StoreAsync();

    public async ValueTask WriteAsync(RespWriter reply)
    {
        var index = _written++;
        _ = (await Outcome!)?[index] switch
        {
            null => reply.Null(),
            { Error: { } error } => throw error,
            { Id: var id } => reply.Id(id!.Value),
        };
    }

    /// <summary>Finds the stream, or creates it unless NOMKSTREAM is set.</summary>
    public async ValueTask<RedisStream?> OpenAsync()
    {
        _write ??= _ends.BeginWrite(key.Topic, session.ActiveAt);
        return Rule.NeedsStream ? await session.FindAsync(key) : await session.FindOrCreateAsync(key);
    }

    public ProducerRecord[] ToRecords() => [.. _entries.Select(entry => entry.ToRecord(key.Topic, _buffer.Memory))];

    /// <summary>Follows the entries' commit.</summary>
    public async Task FinishAsync(RedisStream stream, DeliveryReport[] reports)
    {
        _ends.EndWrite(_write, reports.Min(static report => report.Id));
        session.Uses?.Record(ResourceUse.Producer(key.Topic));
        session.LastWrittenTopic = key.Topic;
        stream.Remember(reports.Select(static report => report.Id));
        if (Rule.Trims && Array.Exists(reports, static report => report.Error is null || LacksSpace(report.Error)))
        {
            // The entries are stored, so an error would make the client add them twice. The next XADD trims again.
            Task trimming = Rule.ApplyAsync(stream.Log, Count, session.Closing);
            await trimming.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose()
    {
        _ends.EndWrite(_write, firstId: null);
        _buffer.Dispose();
    }

    private async Task<DeliveryReport[]?> StoreAsync()
    {
        using var append = this;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                if (await OpenAsync() is not { } stream)
                {
                    return null;
                }

                var reports = await session.Lease.IdProducer.ProduceBatchAsync(ToRecords(), session.Closing);
                if (StreamLookup.IsGone(reports[0].Error))
                {
                    throw reports[0].Error!;
                }

                await FinishAsync(stream, reports);
                return reports;
            }
            catch (ClusterLogException error) when (StreamLookup.IsGone(error) && attempt < StreamLookup.AttemptsMax)
            {
                // Whatever the deleted stream has stored is gone with it, so this adds no duplicate.
                await session.CatchUpAsync(attempt);
            }
        }
    }
}
