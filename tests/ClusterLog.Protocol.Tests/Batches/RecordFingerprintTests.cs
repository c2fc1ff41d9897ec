using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Tests.Batches;

public sealed class RecordFingerprintTests
{
    private static readonly byte[] Key = "k"u8.ToArray();
    private static readonly byte[] Value = "v"u8.ToArray();
    private static readonly RecordHeader Header = new("h", null);
    private static readonly RecordHeader Timestamp = new("clusterlog.failed.timestamp", "-5"u8.ToArray());

    [Fact]
    public void Of_KnownRecord_NeverChanges() =>
        Assert.Equal(-1067842461658106451, RecordFingerprint.Of(-5, Key, Value, [Header]));

    [Fact]
    public void Of_RecordsThatDifferInOneField_Differ()
    {
        long[] all =
        [
            RecordFingerprint.Of(0, Key, Value, []),
            RecordFingerprint.Of(1, Key, Value, []),
            RecordFingerprint.Of(0, Key, Value, [Header]),
            RecordFingerprint.Of(0, Key, Value, [Header with { Value = Value }]),
            RecordFingerprint.Of(0, "kv"u8.ToArray(), null, []),
            RecordFingerprint.Of(0, "kv"u8.ToArray(), ReadOnlyMemory<byte>.Empty, []),
            RecordFingerprint.Of(0, null, null, []),
            RecordFingerprint.OfTimestamp(0),
        ];
        Assert.Distinct(all);
    }

    [Fact]
    public void OfOriginal_LetterWithoutATopicId_MatchesItsRecord() => Assert.Equal(
        RecordFingerprint.Of(-5, Key, Value, [Header, new("clusterlog.failed.reason", Key)]),
        RecordFingerprint.OfOriginal(Key, Value, [Header, new("clusterlog.failed.reason", Value), Timestamp]));

    [Fact]
    public void OfOriginal_LetterWithoutACopy_UsesOnlyTheTimestamp() => Assert.Equal(
        RecordFingerprint.OfTimestamp(-5),
        RecordFingerprint.OfOriginal(null, Value, [new("clusterlog.failed.content", Value), Timestamp]));

    [Fact]
    public void OfOriginal_NoReadableTimestamp_IsNone()
    {
        Assert.Equal(RecordFingerprint.None, RecordFingerprint.OfOriginal(Key, Value, [Header]));
        Assert.Equal(
            RecordFingerprint.None, RecordFingerprint.OfOriginal(Key, Value, [Timestamp with { Value = Value }]));
    }
}
