using ClusterLog.Protocol.Messages;
using FsCheck.Fluent;

namespace ClusterLog.Protocol.Tests.Messages;

/// <content>Subscriptions, and the work that they hand out.</content>
public partial class RoundTripTests
{
    [Fact]
    public void Subscriptions_OfAnyContent_AreReadAsWritten()
    {
        Hold(Zip(Zip(Texts, Texts), Zip(ListOf(Longs), Maps), Ints).Select(all => new CreateSubscriptionRequest(
            all.Item1.Item1, all.Item1.Item2, all.Item2.Item1, all.Item2.Item2, all.Item3)));
        Hold(ListOf(Zip(Texts, ListOf(Longs)).Select(all => new TopicStart(all.Item1, all.Item2)))
            .Select(all => new CreateSubscriptionRequest("s", "*", [], [], 0) { TopicStarts = all }));
        Hold(Zip(Texts, Maps, Ints).Select(all => new AlterSubscriptionRequest(all.Item1, all.Item2, all.Item3)));
        Hold(Maps.Select(all => new AlterSubscriptionResponse(all)));
        Hold(Zip(Texts, Ints).Select(all => new DeleteSubscriptionRequest(all.Item1, all.Item2)));
        Hold(ListOf(Texts).Select(all => new DescribeSubscriptionsRequest(all)));
        var partitions = ListOf(Zip(Ints, Gen.ArrayOf(Longs, 7)).Select(all => new SubscriptionPartition(
            all.Item1, all.Item2[0], all.Item2[1], all.Item2[2], all.Item2[3], all.Item2[4], all.Item2[5], all.Item2[6])));
        Hold(ListOf(Zip(Zip(Texts, Texts), Maps, partitions).Select(all => new ListedSubscription(
                all.Item1.Item1, all.Item1.Item2, all.Item2, all.Item3)))
            .Select(all => new DescribeSubscriptionsResponse(all)));
        Hold(ListOf(Zip(Texts, Ints, partitions).Select(all => new SubscribedTopic(all.Item1, all.Item2, all.Item3)))
            .Select(all => new DescribeSubscriptionsResponse([new("s", "*", [], []) { Topics = all }])));
    }

    [Fact]
    public void Transactions_OfAnyContent_AreReadAsWritten()
    {
        var ids = Zip(Texts, Longs, Ints);
        var topics = ListOf(Zip(Texts, ListOf(Ints)).Select(all => new TopicPartitions(all.Item1, all.Item2)));
        Hold(ids.Select(all => new InitTransactionRequest(all.Item1, all.Item3, all.Item2)));
        Hold(Zip(topics, topics, ListOf(Texts)).Select(all => new AddToTransactionRequest("tx", 1, 2, all.Item1, all.Item2, all.Item3)));
        Hold(ids.Select(all => new EndTransactionRequest(all.Item1, all.Item2, all.Item3, all.Item3 > 0)));
        Hold(ids.Select(all => new AbortTransactionRequest(all.Item1, all.Item2)));
        Hold(ids.Select(all => new SettleRequest(all.Item1, "t", 0, 0, []) { Transaction = new(all.Item2, all.Item3) }));
        Hold(ids.Select(all => new CommitOffsetsRequest(all.Item1, "m", 0, []) { Transaction = new(all.Item2, all.Item3) }));
    }

    [Fact]
    public void BackupRequests_AnyValues_RoundTrip()
    {
        var ids = Zip(Texts, Longs, Ints);
        Hold(ids.Select(all => new ExportPartitionRequest(all.Item1, all.Item3, default, (ExportStep)all.Item3, all.Item2)));
        Hold(ids.Select(all => new ExportRecordsRequest(all.Item1, 1, default, all.Item2, all.Item3)));
        Hold(ids.Select(all => new RestoreClusterRequest(all.Item2, default, [all.Item1], all.Item1, all.Item3, all.Item3 > 0)));
        Hold(ids.Select(all => new ImportPartitionRequest(all.Item1, all.Item3, default, all.Item2, [], default, ~all.Item2)));
        Hold(ListOf(ids.Select(all => new ExportedOffset(all.Item1, "t", 1, all.Item3, all.Item2, all.Item1))).Select(all => new ImportOffsetsRequest(all)));
    }

    [Fact]
    public void LeasedWork_OfAnyContent_IsReadAsWritten()
    {
        var partitions = ListOf(Zip(Texts, ListOf(Ints)).Select(all => new TopicPartitions(all.Item1, all.Item2)));
        Hold(Zip(Texts, partitions, Gen.ArrayOf(Ints, 4)).Select(all => new ReceiveRequest(
            all.Item1, all.Item2, all.Item3[0], all.Item3[1], all.Item3[2], all.Item3[3])));
        var leases = ListOf(Zip(Longs, Ulongs, Zip(Ints, Ints, Ints)).Select(all => new LeasedRecords(
            all.Item1, all.Item3.Item1, all.Item2, all.Item3.Item2, all.Item3.Item3)));
        Hold(Zip(Zip(Texts, Ints, Ints), ListOf(Bytes), leases).Select(all => new ReceiveResponse(
            all.Item1.Item1, all.Item1.Item2, all.Item1.Item3, all.Item2, all.Item3)));
        var verbs = Gen.Choose(0, byte.MaxValue).Select(verb => (SettleVerb)verb);
        var items = ListOf(Zip(Zip(Longs, Ulongs), Zip(Ints, Ints), Zip(verbs, Texts)).Select(all => new SettledItem(
            all.Item1.Item1, all.Item2.Item1, all.Item1.Item2, all.Item3.Item1, all.Item2.Item2, all.Item3.Item2)));
        Hold(Zip(Zip(Texts, Texts), Zip(Ints, Ints), items).Select(all => new SettleRequest(
            all.Item1.Item1, all.Item1.Item2, all.Item2.Item1, all.Item2.Item2, all.Item3)));
        Hold(ListOf(Errors).Select(all => new SettleResponse(all)));
    }

    [Fact]
    public void QueueControl_OfAnyContent_IsReadAsWritten()
    {
        var bytes = Gen.Choose(0, byte.MaxValue);
        Hold(Zip(Zip(Texts, Texts), Zip(Ints, Ints), Zip(Longs, bytes)).Select(all => new SeekRequest(
            all.Item1.Item1, all.Item1.Item2, all.Item2.Item1, all.Item2.Item2, all.Item3.Item1, all.Item3.Item2 % 2 == 0)));
        Hold(Longs.Select(all => new SeekResponse(all)));
        Hold(Zip(Texts, Zip(Ints, Ints), Longs).Select(all => new TrimPartitionRequest(all.Item1, all.Item2.Item1, all.Item2.Item2, all.Item3)));
        Hold(Longs.Select(all => new TrimPartitionResponse(all)));
        Hold(Zip(Zip(Texts, Texts), Gen.ArrayOf(Ints, 3), bytes).Select(all => new PeekRequest(
            all.Item1.Item1, all.Item1.Item2, all.Item2[0], (WorkState)all.Item3, all.Item2[1], all.Item2[2])
        {
            OffsetsOnly = all.Item3 % 2 == 0,
            Skip = all.Item3 % 3,
        }));
        var peeked = ListOf(Zip(Zip(Longs, Longs), Gen.ArrayOf(Ints, 3), Texts).Select(all => new PeekedRecords(
            all.Item1.Item1, all.Item2[0], all.Item2[1], all.Item2[2], all.Item1.Item2, all.Item3)));
        Hold(Zip(ListOf(Bytes), peeked).Select(all => new PeekResponse(all.Item1, all.Item2)));
        Hold(Zip(Zip(Texts, Texts), Zip(Ints, Longs), Ulongs).Select(all => new TraceRecordRequest(
            all.Item1.Item1, all.Item1.Item2, all.Item2.Item1, all.Item2.Item2, all.Item3)));
        var events = ListOf(Zip(Zip(Ulongs, Ulongs), Zip(Longs, Longs), Zip(Zip(bytes, Ints), Texts)).Select(all => new TracedEvent(
            all.Item1.Item1,
            (WorkEventKind)all.Item3.Item1.Item1,
            all.Item2.Item1,
            all.Item1.Item2,
            all.Item2.Item2,
            all.Item3.Item1.Item2,
            all.Item3.Item2)));
        Hold(Zip(events, Ulongs).Select(all => new TraceRecordResponse(all.Item1, all.Item2)));
    }
}
