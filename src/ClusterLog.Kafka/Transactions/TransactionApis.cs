using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Connections;

namespace ClusterLog.Kafka.Transactions;

/// <summary>The transaction rows of the API table.</summary>
internal static class TransactionApis
{
    public static KafkaApi[] Of(ClientServices services)
    {
        var (transactions, admin) = (new TransactionHandler(services), new TransactionAdminHandler(services));
        return
        [
            KafkaApi.Of<InitProducerIdRequest, InitProducerIdResponse>(transactions.InitAsync),
            KafkaApi.Of<AddPartitionsToTxnRequest, TxnPartitionsResponse>(transactions.AddPartitionsAsync),
            KafkaApi.Of<AddOffsetsToTxnRequest, TxnResponse>(transactions.AddOffsetsAsync),
            KafkaApi.Of<TxnOffsetCommitRequest, TxnPartitionsResponse>(transactions.CommitOffsetsAsync),
            KafkaApi.Of<EndTxnRequest, EndTxnResponse>(transactions.EndAsync, QuotaClass.Essential),
            KafkaApi.Of<DescribeProducersRequest, DescribeProducersResponse>(admin.DescribeProducersAsync),
            KafkaApi.Of<DescribeTransactionsRequest, DescribeTransactionsResponse>(admin.DescribeAsync),
            KafkaApi.Of<ListTransactionsRequest, ListTransactionsResponse>(admin.ListAsync),
            KafkaApi.Of<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(TransactionAdminHandler.WriteMarkersAsync),
        ];
    }
}
