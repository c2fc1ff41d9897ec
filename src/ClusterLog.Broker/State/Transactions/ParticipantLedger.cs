using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>What a transaction has done on one participant so far.</summary>
internal interface IPendingWork
{
    bool IsEmpty { get; }

    void Write(ref WireWriter writer);

    void Read(ref WireReader reader);
}

/// <summary>
/// A participant's open transactions, by producer. Only the coordinator opens one, after it has logged the participant, so none is left
/// without an outcome. Ended ones are remembered, so that a delayed command cannot reopen them. Replicated.
/// <code>[[[producerId, epoch, number, work] ...], [producerId, number, ...]]</code>
/// </summary>
internal sealed class ParticipantLedger<TWork>
    where TWork : class, IPendingWork, new()
{
    public const int OpenMax = 1_000;

    private const int EndedMax = 10_000;

    private readonly OrderedDictionary<long, Entry> _open = [];
    private readonly OrderedDictionary<long, long> _ended = [];
    private ImmutableHashSet<long>? _producers;

    public OrderedDictionary<long, Entry>.ValueCollection Open => _open.Values;

    public bool IsEmpty => _open.Count + _ended.Count == 0;

    /// <summary>The producers whose ended transactions it remembers, for readers on other threads.</summary>
    public ImmutableHashSet<long> Producers => _producers ??= [.. _ended.Keys];

    public Entry? Find(long producerId) => _open.TryGetValue(producerId, out var entry) ? entry : null;

    /// <summary>Null unless a transaction of exactly this epoch is open.</summary>
    public TWork? WorkOf(ProducerEpoch producer) => Find(producer.Id) is { } entry && entry.Producer == producer ? entry.Work : null;

    public bool RefusesWithdrawal(ParticipantCommand command) =>
        command.IsWithdrawal && Find(command.Producer.Id) is { Work.IsEmpty: false } open
        && open.Number == command.Number;

    /// <param name="ended">If this ends an open transaction, its work, which the caller commits or discards.</param>
    public TransactionResult Apply(ParticipantCommand command, out TWork? ended)
    {
        var (id, open) = (command.Producer.Id, Find(command.Producer.Id));
        ended = null;
        if (RefusesWithdrawal(command))
        {
            return TransactionResult.InUse;
        }

        if (command.IsCommitted is null)
        {
            return open?.Number == command.Number ? default
                : open is not null || (_ended.TryGetValue(id, out var number) && command.Number <= number) ? TransactionResult.NotOpen(command.Producer)
                : _open.Count < OpenMax && _open.TryAdd(id, new(command.Producer, command.Number, new())) ? default
                : new(ErrorCode.TooManyRequests, $"A partition has at most {OpenMax} open transactions.");
        }

        if (open?.Number == command.Number)
        {
            _open.Remove(id);
            ended = open.Work;
        }

        if (!_ended.Remove(id, out var earlier) && _ended.Count >= EndedMax)
        {
            _producers = _producers?.Remove(_ended.GetAt(0).Key);
            _ended.RemoveAt(0);
        }

        _producers = _producers?.Add(id);
        _ended[id] = Math.Max(earlier, command.Number);
        return default;
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(2);
        writer.WriteArrayHeader(_open.Count);
        foreach (var (producer, number, work) in Open)
        {
            writer.WriteArrayHeader(4);
            TransactionCodec.Write(ref writer, producer);
            writer.Write(number);
            work.Write(ref writer);
        }

        writer.WriteArrayHeader(2 * _ended.Count);
        foreach (var (id, number) in _ended)
        {
            writer.Write(id);
            writer.Write(number);
        }
    }

    /// <summary>Fills an empty ledger.</summary>
    public void Read(ref WireReader reader)
    {
        TransactionCodec.ReadHeader(ref reader, 2);
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            TransactionCodec.ReadHeader(ref reader, 4);
            var entry = new Entry(TransactionCodec.ReadProducer(ref reader), reader.ReadInt64(), new());
            entry.Work.Read(ref reader);
            _open[entry.Producer.Id] = entry;
        }

        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= 2)
        {
            _ended[reader.ReadInt64()] = reader.ReadInt64();
        }
    }

    public sealed record Entry(ProducerEpoch Producer, long Number, TWork Work);
}
