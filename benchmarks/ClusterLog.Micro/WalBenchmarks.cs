using BenchmarkDotNet.Attributes;
using ClusterLog.Raft;
using ClusterLog.Storage;
using ClusterLog.Storage.Directories;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Wal;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Micro;

/// <summary>
/// One submission to the write-ahead log until it is synced, through storage's own threads to the disk of the temporary
/// folder (TMPDIR). Each takes the place of the one before it, so that files are used again and no segment is written.
/// </summary>
[MemoryDiagnoser]
public class WalBenchmarks
{
    private const int SmallEntries = 64;

    private readonly SyncWait _wait = new();
    private readonly LogEntry[] _large = [Entry(256 << 10)];
    private readonly LogEntry[] _small = [Entry(1 << 10)];
    private DirectoryInfo _folder = null!;
    private StorageEngine _storage = null!;

    [GlobalSetup]
    public void Open()
    {
        _folder = Directory.CreateTempSubdirectory("clusterlog-micro-");
        _storage = StorageEngine.Open(
            new StorageOptions { DataDirectory = _folder.FullName },
            new DirectoryIdentity("micro", "1=127.0.0.1:1", 1, 1),
            TimeProvider.System,
            NullLoggerFactory.Instance);
    }

    [GlobalCleanup]
    public void Close()
    {
        _storage.Close();
        _folder.Delete(recursive: true);
    }

    [Benchmark]
    public void OneEntryOf256KiB() => Write(_large, groups: 1);

    /// <summary>As the turn of a shard in which many groups were active.</summary>
    [Benchmark]
    public void EntriesOf1KiBIn64Groups() => Write(_small, SmallEntries);

    private static LogEntry Entry(int bytes) =>
        new(new LogIndex(1), new Term(1), EntryKind.Data, BaseOffset: 0, OffsetCount: 1, MaxTimestamp: 0, new byte[bytes]);

    private void Write(LogEntry[] entries, int groups)
    {
        var submission = new WalSubmission(_wait);
        for (var group = 1; group <= groups; group++)
        {
            submission.Add(new GroupWrite(new GroupId((ulong)group), HardState: null, entries, Token: default, Context: null));
        }

        _storage.Submit(submission);
        _wait.Wait();
    }

    private sealed class SyncWait : IStorageCompletion
    {
        private readonly AutoResetEvent _ended = new(false);
        private Exception? _failure;

        public void Wait()
        {
            _ended.WaitOne();
            if (_failure is not null)
            {
                throw new InvalidOperationException("The disk of the temporary folder has failed.", _failure);
            }
        }

        public void OnDurable(WalSubmission submission) => _ended.Set();

        public void OnFailed(WalSubmission submission, Exception error)
        {
            _failure = error;
            _ended.Set();
        }
    }
}
