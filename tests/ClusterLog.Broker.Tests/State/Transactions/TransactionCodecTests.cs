using System.Buffers;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Transactions;

/// <summary>Seeded values survive their encoding, truncated bytes are refused, and changed bytes never crash a decoder.</summary>
public sealed class TransactionCodecTests
{
    private const int Rounds = 100;

    private readonly Random _random = new(37);

    [Fact]
    public void CoordinatorCommand_Random_RoundTrips() => Check(
        () => new TransactionCommand((TransactionVerb)_random.Next(1, 9), Name(), Producer(), -Number())
        {
            At = Number(),
            TimeoutMs = _random.Next(),
            Participants = [.. Some(Group)],
            Owner = Outcome() is null ? default : new((ulong)Number(), _random.Next(1, 500)),
        },
        TransactionCodec.Encode,
        TransactionCodec.DecodeCommand,
        static command => [command with { Participants = default }, .. command.Participants]);

    [Fact]
    public void CoordinatorState_Random_RoundTrips() => Check(
        () =>
        {
            var table = new TransactionTable { NotedAssignment = new((ulong)Number()) };
            Array.ForEach(Some(Name), id => table.Ids[id] = new(id, Producer(), _random.Next(), Number(), Outcome() is null, Number())
            {
                Last = new(Producer(), Outcome() is null),
                Active = Outcome() is null ? null : new(Producer(), Number(), Number(), [.. Some(Group)], Outcome()),
                Tenant = Outcome() is null ? 0 : (ulong)Number(),
            });
            return table;
        },
        TransactionCodec.Encode,
        TransactionCodec.DecodeTable,
        static table => [table.NotedAssignment, .. table.Ids.Values.Select(static state => $"{state} {string.Join(' ', state.Active?.Participants ?? [])}")]);

    [Fact]
    public void PartitionCommand_Random_RoundTrips() => Check<IPartitionCommand>(
        () => Outcome() is null ? Participation() : new HoldAcksCommand(Producer(), Some(Ack), Number()),
        static command => command.Encode(),
        static bytes => PartitionCommandCodec.Decode(bytes, out _),
        static command => command is HoldAcksCommand hold ? [hold.Producer, hold.Now, .. hold.Acks] : [command]);

    [Fact]
    public void GroupCommand_Random_RoundTrips() => Check<GroupCommand>(
        () => Outcome() is null
            ? GroupParticipantCommand.Of(Participation())
            : Commit() with { Transaction = Producer() },
        static command => GroupCommandCodec.Encode(command),
        static bytes => GroupCommandCodec.Decode(bytes, out _),
        static command => command is CommitCommand commit ? [commit with { Offsets = default }, .. commit.Offsets] : [command]);

    [Fact]
    public void PartitionLedger_Random_RoundTrips() => CheckLedger<PendingRecords>(
        work =>
        {
            var offset = Number();
            Array.ForEach(Some(Number), index => work.Add(new(new((ulong)index), default, EntryKind.Data, offset += _random.Next(2, 4), 2, 0, default)));
            Array.ForEach(Some(Ack), ack => work.Acks[ack] = Number());
        },
        static work => [work.FirstIndex, .. work.Ranges, .. work.Acks]);

    [Fact]
    public void GroupLedger_Random_RoundTrips() => CheckLedger<PendingOffsets>(
        work => Array.ForEach(Some(Commit), work.Add),
        static work => [work.SizeBytes, .. work.Commits.Select(static commit => $"{commit.Group} {commit.At} {string.Join(' ', commit.Offsets)}")]);

    [Fact]
    public void Marker_Random_KeepsItsFieldsAndIsHiddenAsAnEmptyBatch()
    {
        for (var round = 0; round < Rounds; round++)
        {
            var (offset, producer, commits) = (Number(), Producer(), Outcome() is null);
            var marker = TransactionMarker.Create(offset, 1, Number(), producer.Id, producer.Epoch, commits);
            Assert.True(RecordBatchHeader.TryRead(marker, out var header) && TransactionMarker.Is(marker));
            Assert.Equal((offset, producer, commits), (header.BaseOffset, new ProducerEpoch(header.ProducerId, header.ProducerEpoch), TransactionMarker.IsCommit(header)));
            Assert.False(RecordBatchValidator.Validate(marker, 1 << 20).IsValid);

            var hole = TransactionMarker.HoleFor(marker);
            Assert.True(RecordBatchReader.TryOpen(hole, out var reader).IsValid);
            Assert.False(TransactionMarker.Is(hole) || reader.TryRead(out _));
        }
    }

    private void CheckLedger<TWork>(Action<TWork> fill, Func<TWork, object[]> fields)
        where TWork : class, IPendingWork, new() => Check(
        () =>
        {
            var ledger = new ParticipantLedger<TWork>();
            Array.ForEach([.. Some(Participation), .. Some(Participation)], command => ledger.Apply(command, out _));
            ledger.Open.ToList().ForEach(open => fill(open.Work));
            return ledger;
        },
        static ledger =>
        {
            var output = new ArrayBufferWriter<byte>();
            var writer = new WireWriter(output);
            ledger.Write(ref writer);
            writer.Flush();
            return output.WrittenMemory;
        },
        static bytes =>
        {
            var ledger = new ParticipantLedger<TWork>();
            var reader = new WireReader(bytes);
            ledger.Read(ref reader);
            return reader.Ok ? ledger : null;
        },
        ledger => [ledger.IsEmpty, .. ledger.Open.SelectMany(open => fields(open.Work).Append((open.Producer, open.Number)))]);

    private void Check<T>(Func<T> draw, Func<T, ReadOnlyMemory<byte>> encode, Func<ReadOnlyMemory<byte>, T?> decode, Func<T, object[]> fields)
        where T : class
    {
        for (var round = 0; round < Rounds; round++)
        {
            var value = draw();
            var bytes = encode(value).ToArray();
            Assert.Equal(fields(value), fields(decode(bytes)!));
            Assert.Equal(bytes, encode(decode(bytes)!).ToArray());
            Assert.Null(TryDecode(bytes.AsMemory(0, _random.Next(bytes.Length))));
            for (var change = 0; change < 5; change++)
            {
                bytes[_random.Next(bytes.Length)] = (byte)_random.Next();
                Assert.Null(Record.Exception(() => TryDecode(bytes)));
            }
        }

        T? TryDecode(ReadOnlyMemory<byte> bytes)
        {
            try
            {
                return decode(bytes);
            }
            catch (InvalidDataException)
            {
                return null;
            }
        }
    }

    private T[] Some<T>(Func<T> draw) => [.. Enumerable.Range(0, _random.Next(5)).Select(_ => draw())];

    private long Number() => 1 + (_random.NextInt64() >> _random.Next(2, 63));

    private string Name() => $"id-é{Number()}";

    private bool? Outcome() => _random.Next(3) switch { 0 => null, var other => other == 1 };

    private GroupId Group() => new((ulong)Number());

    private ProducerEpoch Producer() => new(Number(), _random.Next());

    private ParticipantCommand Participation() => new(Producer(), Number(), Outcome());

    private HeldAck Ack() => new(new((ulong)Number()), Number(), _random.Next(), (ulong)Number());

    private CommitCommand Commit() =>
        new(Name(), Name(), Number(), new(1, 2, 3, 4), [.. Some(() => new CommittedOffset("t", Number(), _random.Next(100), Number(), Number(), Name()))]);
}
