using System.Globalization;
using System.Text;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Objects;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>This cluster's objects, at <c>tiered/cluster/group/term-sequence.seg</c>, and the reporting of failures. Thread safe.</summary>
/// <param name="clusterId">Gives 0 until the id is known, and never changes after that.</param>
internal sealed class RemoteStore(IObjectStore objects, Func<long> clusterId, TieringCounters counters, TimeProvider time, ILogger logger)
{
    private const long LogPauseMilliseconds = 10_000;
    private const int TextBytesMax = 64;

    private readonly long[] _logAt = [.. Enum.GetValues<TieringOperation>().Select(static _ => long.MinValue)];

    public IObjectStore Objects => objects;

    public TieringCounters Counters => counters;

    public TimeProvider Time => time;

    public ILogger Logger => logger;

    public bool IsReady => clusterId() != 0;

    public string Folder => $"tiered/{clusterId():x16}/";

    /// <summary>Makes the cipher of a data key. The simulator's has seeded salts.</summary>
    public Func<EncryptionKey, DataCipher> NewCipher { get; init; } = static key => new([key]);

    public DataCipher? CipherOf(byte[] key) => key.Length == 0 ? null : NewCipher(new(key));

    public string KeyOf(GroupId group, UploadId id) => $"{Folder}{group.Value}/{id.Term}-{id.Sequence}.seg";

    /// <summary>Null for a key that this cluster cannot have written.</summary>
    public (GroupId Group, UploadId Id)? Parse(string key) =>
        key.Split('/', '-', '.').Select(static part => ulong.TryParse(part, CultureInfo.InvariantCulture, out var number) ? number : 0).ToArray()
            is [_, _, > 0 and var group, var term, var sequence, _] && KeyOf(new(group), new(term, sequence)) == key
            ? (new GroupId(group), new UploadId(term, sequence))
            : null;

    public Task<SegmentObjectReader> OpenAsync(GroupId group, RemoteSegment segment, byte[] key, CancellationToken cancellationToken) =>
        SegmentObjectReader.OpenAsync(objects, KeyOf(group, segment.Id), segment.Info.SizeBytes, segment.Info.Checksum, CipherOf(key), cancellationToken);

    /// <summary>Whether the object exists, with the size and the index checksum that the manifest expects.</summary>
    public async Task<bool> HasAsync(GroupId group, RemoteSegment segment, CancellationToken cancellationToken)
    {
        try
        {
            await OpenAsync(group, segment, key: [], cancellationToken);
            return true;
        }
        catch (Exception error) when (error is FileNotFoundException or InvalidDataException)
        {
            return false;
        }
    }

    /// <summary>The beginning of an object; null if it does not exist.</summary>
    public async Task<string?> ReadTextAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            var buffer = new byte[TextBytesMax];
            var length = await objects.ReadAsync(key, 0, buffer, cancellationToken);
            return Encoding.ASCII.GetString(buffer, 0, length).Trim();
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    public Task WriteTextAsync(string key, string text, CancellationToken cancellationToken) => objects.PutAsync(
        key, AsyncEnumerable.Repeat<ReadOnlyMemory<byte>>(Encoding.ASCII.GetBytes(text + "\n"), 1), cancellationToken);

    /// <summary>Counts a failure, and logs it unless another of its kind was just logged.</summary>
    public void Report(TieringOperation operation, object subject, string reason)
    {
        var message = PrintableText.ForError($"{subject}: {reason}");
        counters.Failed(new(operation, time.GetUtcNow(), (subject as PartitionInfo)?.Topic, message));
        if (time.GetMilliseconds() is var now && now >= _logAt[(int)operation])
        {
            _logAt[(int)operation] = now + LogPauseMilliseconds;
            logger.TieringFailed(operation, subject, reason);
        }
    }
}
