using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Native;

/// <summary>Which partitions a wide fetch reads.</summary>
public sealed class FetchSetTests
{
    private const int Partitions = 100;

    private readonly HandTime _time = new();
    private readonly ByteBudget _budget = new(1000);
    private readonly Dictionary<int, FetchWait> _waits = [];
    private readonly long[] _ends = new long[Partitions];
    private readonly long[] _offsets = new long[Partitions];
    private readonly FetchSet _set;
    private object _rights = new();

    public FetchSetTests()
    {
        _set = new(_budget, _time);
        Assert.Equal(Partitions, Read().Length);
    }

    [Fact]
    public void Round_ReadsOnlyPartitionsWithNewsOrUnreadRecords()
    {
        Assert.Empty(Read());

        _ends[7] = 1;
        _waits[7].Wake();

        Assert.Equal([7], Read());
        Assert.Equal([7], Read());
        _offsets[7] = 1;
        Assert.Equal([7], Read());
        Assert.Empty(Read());
        _offsets[7] = 0;
        Assert.Equal([7], Read());
    }

    [Fact]
    public void Round_AfterRightsChangeOrTimePasses_ReadsAll()
    {
        _rights = new();
        Assert.Equal(Partitions, Read().Length);
        Assert.Empty(Read());

        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(Partitions, Read().Length);
        Assert.Empty(Read());
    }

    [Fact]
    public void Close_DuringARequest_ReleasesEverythingAfterIt()
    {
        var other = new FetchSet(_budget, _time);
        Assert.True(_set.TryEnter(800));
        Assert.False(_set.TryEnter(800));

        _set.Close();
        Assert.False(other.TryEnter(800));
        _set.Exit();

        Assert.Equal(0, _budget.Taken);
        Assert.All(_waits.Values, wait => Assert.True(wait.IsOver));
        Assert.False(_set.TryEnter(1));
    }

    private int[] Read()
    {
        Assert.True(_set.TryEnter(500));
        Assert.True(_set.Replace([.. _offsets.Select((offset, index) => new FetchPartition("t", index, offset, 1))]));
        _set.Revalidate(_rights, isUncommitted: true, rack: null, mayWait: true);
        _set.BeginRound(new FetchWaiter(_time).Begin());
        int[] read = [.. _set.Active.Select(one => one.Wanted.Partition)];
        foreach (var partition in _set.Active)
        {
            _waits[partition.Wanted.Partition] = partition.BeginWait();
        }

        _set.EndRound([.. read.Select(index => new FetchedPartition("t", index, ErrorCode.None, _ends[index], 0, []))]);
        Assert.Equal(_ends, _set.Reported.Select(one => one.Result.HighWatermark));
        _set.Exit();
        return read;
    }
}
