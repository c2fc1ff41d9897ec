using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class SubscriptionCodecTests
{
    [Fact]
    public void Read_OfAFilterThatCannotBeRead_SaysWhose()
    {
        var subscription = new SubscriptionInfo("mails", "orders", new LogIndex(1), 1, 1, [], new SubscriptionSettings { Filter = "a = 1" });
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        StoredSubscriptionInfo.Write(ref writer, StoredSubscriptionInfo.Of(subscription));
        writer.Flush();
        var bytes = output.WrittenSpan.ToArray();
        bytes[bytes.AsSpan().IndexOf("a = 1"u8) + 4] = (byte)'=';
        var reader = new WireReader(bytes);
        StoredSubscriptionInfo.Read(ref reader);
        Assert.Contains("that of 'mails', where filter must have", reader.Error, StringComparison.Ordinal);
    }
}
