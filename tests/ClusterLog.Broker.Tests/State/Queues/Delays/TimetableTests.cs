using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Queues.Delays;

/// <summary>Records by their times in a real file, beside a sorted set in memory.</summary>
public sealed class TimetableTests : IDisposable
{
    private const int RunRecords = 500;
    private const int RecordBytes = 32;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-timetable-");
    private readonly Timetable _timetable = new();
    private readonly IStorageFile _file;

    public TimetableTests() => _file = new LinuxDisk(_folder.FullName, WalSyncMode.None).Open("timetable", FileUse.Create);

    public void Dispose()
    {
        _file.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Exchange_OfRandomRecords_GivesTheEarliest(int seed)
    {
        var random = new Random(seed);
        var model = new SortedDictionary<DueRank, SortedRecord>();
        var offset = 0L;
        for (var step = 0; step < 300 || model.Count > 0; step++)
        {
            List<SortedRecord> records = [.. Enumerable.Range(0, step < 300 ? random.Next(2 * RunRecords) : 0)
                .Select(_ => new SortedRecord(offset++, random.Next(1_000), (byte)random.Next(32), (ulong)random.NextInt64()))];
            records.ForEach(record => model.Add(record.Rank, record));
            var wanted = random.Next(2) * random.Next(3 * RunRecords);
            SortedRecord[] earliest = [.. model.Values.Take(wanted)];
            Array.ForEach(earliest, record => model.Remove(record.Rank));
            Assert.Equal(new TimetableRest(model.Count, model.Keys.FirstOrDefault(DueRank.Never)), Exchange(records, wanted));
            Assert.Equal(earliest, records);
        }
    }

    [Fact]
    public void Exchange_OfRecordsThatItHasTwice_GivesEachOnce()
    {
        SortedRecord[] both = [new(1, 10), new(2, 20)];
        Exchange([.. both, .. both], wanted: 0);
        List<SortedRecord> records = [.. both];
        Assert.Equal(new TimetableRest(3, both[1].Rank), Exchange(records, wanted: 1));
        Assert.Equal([both[0]], records);
    }

    [Fact]
    public void Exchange_WithOneRecordOfEachRunThatIsNeverDue_TakesRoomForThoseAlone()
    {
        const int Exchanges = 1_000;
        for (var first = 0; first < Exchanges * RunRecords; first += RunRecords)
        {
            Exchange([.. Enumerable.Range(first, RunRecords).Select(at => new SortedRecord(at, at == first ? int.MaxValue : at))], RunRecords - 1);
        }

        Assert.InRange(_timetable.RunCount, 1, 1 + (Exchanges / RunRecords));
        Assert.InRange(_file.Length, 1, 2 * (Exchanges + RunRecords) * RecordBytes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Exchange_OfADamagedFile_Fails(bool isCut)
    {
        Exchange([.. Enumerable.Range(0, RunRecords).Select(static at => new SortedRecord(at, at))], wanted: 0);
        if (isCut)
        {
            _file.SetLength(_file.Length - 1);
        }
        else
        {
            _file.WriteAt(130 * RecordBytes, [0xff]);
        }

        var error = Assert.Throws<IOException>(() => Exchange([], RunRecords));
        Assert.Contains("Checksum mismatch", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0.0)]
    public void Exchange_FileMissingOrEmptied_ReportsTheTimetableLost(double? partKept)
    {
        var timetables = new Timetables(new LinuxDisk(_folder.FullName, WalSyncMode.None), static () => true, NullLogger.Instance);
        var (group, subscription) = (new GroupId(1), new LogIndex(2));
        Assert.NotNull(timetables.Exchange(group, subscription, new TimetableExchange([new(1, 10)], 0, RunRecords, IsFirst: true)));
        FileDamage.TruncateOrDelete(Path.Combine(_folder.FullName, "delays", "1-2"), partKept);
        Assert.Null(timetables.Exchange(group, subscription, new TimetableExchange([], 1, RunRecords, IsFirst: false)));
        Assert.False(timetables.Has(group, subscription));
    }

    private TimetableRest Exchange(List<SortedRecord> records, int wanted) =>
        _timetable.Exchange(_file, new TimetableExchange(records, wanted, RunRecords, IsFirst: false));
}
