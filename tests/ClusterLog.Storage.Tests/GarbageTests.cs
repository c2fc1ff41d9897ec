using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Tests.Support;
using ClusterLog.Storage.Wal;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Storage.Tests;

/// <summary>Every batch goes from here to the write-ahead log and to a segment, and leaves memory again.</summary>
public abstract class GarbageTests(bool portable) : IStorageCompletion
{
    /// <summary>The entry, 64 bytes, and the list that the test hands it over in, 24.</summary>
    private const int WriteBytesMax = 96;

    /// <summary>The same with a share of segment writes, and of the files that are begun now and then.</summary>
    private const int AverageBytesMax = 480;

    private int _durable;

    [Theory]
    [InlineData(100)]
    [InlineData(64 << 10)]
    public void Write_OfAnySize_AllocatesNoCopy(int bytes)
    {
        using var folder = new TemporaryFolder();
        var options = new StorageOptions
        {
            DataDirectory = folder.Path,
            WalSyncMode = WalSyncMode.None,
            WalFileBytes = 4 << 20,
            TailBytesMax = 1 << 20,
            MinFreeBytes = 0,
        };
        var engine = StorageEngine.OpenByHand(
            options,
            Submissions.Identity,
            LocalDisk.Create(portable, folder.Path, options.WalSyncMode),
            new ManualTime(),
            NullLoggerFactory.Instance);
        var log = engine.OpenLog(new GroupId(1));
        var payload = new byte[bytes];
        using var submission = new WalSubmission(this);
        Assert.InRange(Garbage.BytesPerCall(() => Write(engine, log, submission, payload), calls: 200), 1, AverageBytesMax);
        Assert.InRange(Garbage.BytesOfMostCalls(() => Write(engine, log, submission, payload)), 1, WriteBytesMax);
        Assert.Equal(800, _durable);
        engine.Close();
    }

    void IStorageCompletion.OnDurable(WalSubmission submission) => _durable++;

    void IStorageCompletion.OnFailed(WalSubmission submission, Exception error) => Assert.Fail(error.Message);

    private static void Write(StorageEngine engine, PartitionLog log, WalSubmission submission, byte[] payload)
    {
        var entry = new LogEntry(log.LastIndex.Next, new Term(1), EntryKind.Data, log.NextOffset, 1, 0, payload);
        log.Append([entry]);
        submission.Add(new GroupWrite(log.Group, null, [entry], default, null));
        engine.Submit(submission);
        RunAll(engine);
        submission.Clear();
        log.CommitTo(entry.Index);
        RunAll(engine);
        log.EvictOld();
    }

    private static void RunAll(StorageEngine engine)
    {
        while (engine.Files.RunOnce() | engine.Lane.RunOnce() | engine.SegmentWriter.RunOnce())
        {
            // Until there is nothing left to do.
        }
    }

    public sealed class Linux() : GarbageTests(portable: false);

    public sealed class Portable() : GarbageTests(portable: true);
}
