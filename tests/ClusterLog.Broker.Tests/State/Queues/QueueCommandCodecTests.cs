using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class QueueCommandCodecTests
{
    private const long Now = 0x18c00000000;
    private const string GoldenNow = "cf0000018c00000000";

    private static readonly LogIndex Subscription = new(300);

    [Fact]
    public void Encode_OfEachChange_GivesGoldenBytesThatReadBack()
    {
        (QueueChange Change, string Bytes)[] golden =
        [
            (new OpenChange(Subscription, 10), "9300cd012c0a"),
            (new CloseChange(new LogIndex(7)), "920107"),
            (new LeaseChange(Subscription, 64, 30_000, 5, new(100_000)), "9602cd012c40cd753005ce000186a0"),
            (new LeaseChange(Subscription, 64, 0, 5, new(100, LeasedMax: 7)), "9a02cd012c40000564c090c207"),
            (Settle(20, 3, SettleVerb.Ack), "9603cd012c14035a01"),
            (Settle(23, 1, SettleVerb.Release, Now), "9703cd012c17015a02" + GoldenNow),
            (Settle(24, 1, SettleVerb.Fail, Now, 5), "9803cd012c18015a03" + GoldenNow + "05"),
            (Settle(25, 1, SettleVerb.Reject, reason: "no"), "9903cd012c19015a040000a26e6f"),
            (Settle(25, 1, SettleVerb.Fail, reason: "no") with { KeepsReason = true }, "9a03cd012c19015a030000a26e6fc3"),
            (new CopiedChange(Subscription, 9), "9304cd012c09"),
            (Settle(26, 1, SettleVerb.Drop), "9603cd012c1a015a07"),
            (new CopiedChange(Subscription, 9, IsParked: true), "9404cd012c09c3"),
            (new CopiedChange(Subscription, 9, Offset: 7), "9504cd012c09c207"),
            (new SeekChange(Subscription, 40, SkipsEarlier: true), "9406cd012c28c3"),
            (new ShedChange(Subscription, 20, 100), "9407cd012c1464"),
        ];
        var bytes = new QueueCommand(Now, [.. golden.Select(pair => pair.Change)]).Encode();
        Assert.Equal("9305" + GoldenNow + "9f" + string.Concat(golden.Select(pair => pair.Bytes)), Convert.ToHexStringLower(bytes.Span));
        var decoded = Assert.IsType<QueueCommand>(PartitionCommandCodec.Decode(bytes, out _));
        Assert.Equal(Now, decoded.Now);
        Assert.Equal(golden.Select(pair => pair.Change), decoded.Changes);
    }

    [Fact]
    public void Encode_OfTheRulesOfLevel22_AppendsThem()
    {
        QueueChange[] changes =
        [
            new LeaseChange(Subscription, 64, 0, 5, new(100, LeasedMax: 7)) { Rules = LeaseRules.KeyBatches },
            Settle(23, 1, SettleVerb.Release) with { KeepsToken = true },
        ];
        var bytes = new QueueCommand(0, changes).Encode();
        Assert.Equal(
            "93050092" + "9c02cd012c40000564c090c2070002" + "9b03cd012c17015a020000a0c2c3",
            Convert.ToHexStringLower(bytes.Span));
        Assert.Equal(changes, Assert.IsType<QueueCommand>(PartitionCommandCodec.Decode(bytes, out _)).Changes);
    }

    [Fact]
    public void Encode_OfARedriveWithAPriority_AppendsIt_AndOneOutOfRangeIsRefused()
    {
        QueueChange[] changes = [Settle(23, 1, SettleVerb.Redeliver) with { Priority = 31 }];
        var bytes = new QueueCommand(0, changes).Encode().ToArray();
        Assert.EndsWith("a0c2c21f", Convert.ToHexStringLower(bytes), StringComparison.Ordinal);
        Assert.Equal(changes, Assert.IsType<QueueCommand>(PartitionCommandCodec.Decode(bytes, out _)).Changes);

        bytes[^1]++;
        Assert.Null(PartitionCommandCodec.Decode(bytes, out _));
    }

    [Fact]
    public void Encode_OfRanges_GivesGoldenBytesThatReadBack()
    {
        var sort = new SortChange(Subscription, 10, 40, [(10, 12), (20, 40)]);
        QueuePick[] picks = [new(300, 2, ulong.MaxValue), new(20, 1), new(21, 1, 5)];
        var lease = new LeaseChange(Subscription, 64, 0, 0, new(100), picks);
        var bytes = new QueueCommand(0, [sort, lease, lease with { Picks = [] }]).Encode();
        Assert.Equal(
            "930500" + "93"
            + "9505cd012c0a28" + "94" + "0002" + "0814"
            + "9702cd012c40000064" + "99" + "cd012c02cfffffffffffffffff" + "d1fee60100" + "000105"
            + "9702cd012c40000064" + "90",
            Convert.ToHexStringLower(bytes.Span));
        var changes = Assert.IsType<QueueCommand>(PartitionCommandCodec.Decode(bytes, out _)).Changes;
        Assert.Equal(sort.Kept, Assert.IsType<SortChange>(changes[0]).Kept);
        Assert.Equal((sort.First, sort.End), (((SortChange)changes[0]).First, ((SortChange)changes[0]).End));
        Assert.Equal(picks, Assert.IsType<LeaseChange>(changes[1]).Picks);
        Assert.Empty(Assert.IsType<LeaseChange>(changes[2]).Picks!);
    }

    [Fact]
    public void Encode_OfPriorities_GivesGoldenBytesThatReadBack_AndTheEarlierOnesWhereAllAre0()
    {
        var lease = new LeaseChange(Subscription, 64, 0, 0, new(100), [new(20, 1, Priority: 31), new(21, 1)]) { IsStrict = true };
        var bytes = new QueueCommand(0, [lease, lease with { Picks = [new(21, 1)] }]).Encode();
        Assert.Equal(
            "930500" + "92" + "9902cd012c40000064" + "96140100000100" + "921f00" + "c3" + "9702cd012c40000064" + "93150100",
            Convert.ToHexStringLower(bytes.Span));
        var read = Assert.IsType<LeaseChange>(Assert.IsType<QueueCommand>(PartitionCommandCodec.Decode(bytes, out _)).Changes[0]);
        Assert.Equal(lease.Picks, read.Picks);
        Assert.True(read.IsStrict);
    }

    [Fact]
    public void Encode_OfNotes_GivesGoldenBytesThatReadBack()
    {
        QueueLease[] leases = [new(10, 2, 90, Deliveries: 1, Failures: 0), new(20, 1, 90, Deliveries: 3, Failures: 2)];
        var note = new LeaseNote(Subscription, Now - 5, LeaseMs: 100, "me@here", leases);
        var bytes = new QueueCommand(Now, []) { Notes = [note] }.Encode();
        Assert.Equal(
            "9405" + GoldenNow + "90" + "91" + "96cd012c5a0564" + "a76d654068657265" + "98" + "0a020100" + "08010302",
            Convert.ToHexStringLower(bytes.Span));
        var read = Assert.Single(Assert.IsType<QueueCommand>(PartitionCommandCodec.Decode(bytes, out _)).Notes);
        Assert.Equal(leases, read.Leases);
        Assert.Equal(note with { Leases = read.Leases }, read);
    }

    [Fact]
    public void Encode_OfMoreRangesThanAReaderTakes_IsRefused()
    {
        var kept = Enumerable.Range(0, SortChange.RangesMax + 1).Select(static i => (2L * i, (2L * i) + 1)).ToArray();
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            new QueueCommand(0, [new SortChange(Subscription, 0, long.MaxValue, kept)]).Encode());
        var most = new QueueCommand(0, [new SortChange(Subscription, 0, long.MaxValue, kept[1..])]).Encode();
        Assert.IsType<QueueCommand>(PartitionCommandCodec.Decode(most, out _));
    }

    [Fact]
    public void Decode_OfFieldsAppendedLater_PassesOverThem()
    {
        var decoded = PartitionCommandCodec.Decode(
            Convert.FromHexString("950507" + "93" + "9401070a91c0" + "9e03070a015a010000"
                + "a0c2c2c0c2" + "c0" + "98040709" + "c2070000c0" + "90" + "c0"),
            out var error);
        Assert.Null(error);
        Assert.Equal(
            [
                new CloseChange(new LogIndex(7)),
                new SettleChange(new LogIndex(7), 10, 1, 90, SettleVerb.Ack, 0, 0, string.Empty),
                new CopiedChange(new LogIndex(7), 9, Offset: 7),
            ],
            Assert.IsType<QueueCommand>(decoded).Changes);
    }

    [Theory]
    [InlineData("9205" + "00", "at least 2 fields, found one of 1")]
    [InlineData("9305" + "ff90", "at least 0")]
    [InlineData("9305" + "00" + "91" + "930507" + "00", "at least 4 fields, found one of 2")]
    [InlineData("9305" + "00" + "91" + "920007", "at least 2 fields, found one of 1")]
    [InlineData("9305" + "00" + "91" + "930007ff", "at least 0")]
    [InlineData("9305" + "00" + "91" + "96020700000000", "at least 1")]
    [InlineData("9305" + "00" + "91" + "98020701000000" + "93000100" + "90", "a priority for each of 1 picks")]
    [InlineData("9305" + "00" + "91" + "98020701000000" + "93000100" + "9120", "a priority of 0 to 31")]
    [InlineData("9305" + "00" + "91" + "960307" + "0a005a01", "at least 1")]
    [InlineData("9305" + "00" + "91" + "960307" + "0a015a00", "a known verb, found 0")]
    [InlineData("9305" + "00" + "91" + "960307" + "0a015a0a", "a known verb, found 10")]
    [InlineData("9305" + "00" + "91" + "960307" + "cf7fffffffffffffff" + "015a01", "offsets of 64 bits")]
    [InlineData("9305" + "00" + "91" + "9405070a28", "at least 4 fields, found one of 3")]
    [InlineData("9305" + "00" + "91" + "9505070a28" + "92" + "ff02", "up to offset 40, found -1 and 2 behind 10")]
    [InlineData("9305" + "00" + "91" + "9505070a28" + "92" + "0000", "up to offset 40, found 0 and 0 behind 10")]
    [InlineData("9305" + "00" + "91" + "9505070a28" + "92" + "011e", "up to offset 40, found 1 and 30 behind 10")]
    [InlineData("9305" + "00" + "91" + "9505070a28" + "93" + "000100", "up to offset 40, found 0 and 0 behind 11")]
    [InlineData("9305" + "00" + "91" + "970207" + "01000000" + "92" + "0001", "a gap, a count and a key")]
    [InlineData("9305" + "00" + "91" + "970207" + "01000000" + "93" + "ff0100", "found -1 and 1 behind 0")]
    [InlineData("9305" + "00" + "91" + "970207" + "01000000" + "93" + "000000", "found 0 and 0 behind 0")]
    [InlineData("9305" + "00" + "91" + "93060700", "at least 3 fields, found one of 2")]
    [InlineData("9305" + "00" + "91" + "940607ffc2", "at least 0")]
    [InlineData("940500" + "90" + "91" + "95075a0564a0", "an array of at least 6 fields")]
    [InlineData("940500" + "90" + "91" + "96075a0564a0" + "91" + "0a", "two numbers for each range")]
    [InlineData("940500" + "90" + "91" + "96075a0564a0" + "94" + "ff010000", "found -1 and 1 behind 0")]
    [InlineData("9305" + "00" + "92" + "920107", "")]
    public void Decode_OfACommandThatBreaksARule_SaysWhich(string hex, string expected)
    {
        Assert.Null(PartitionCommandCodec.Decode(Convert.FromHexString(hex), out var error));
        Assert.Contains(expected, Assert.IsType<string>(error), StringComparison.Ordinal);
    }

    private static SettleChange Settle(
        long first, int count, SettleVerb verb, long at = 0, int failuresMax = 0, string reason = "") =>
        new(Subscription, first, count, 90, verb, at, failuresMax, reason);
}
