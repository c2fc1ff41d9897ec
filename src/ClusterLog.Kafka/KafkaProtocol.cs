using System.Collections.Frozen;
using ClusterLog.Broker.Hosting.Connections;
using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Configs;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Shares;
using ClusterLog.Kafka.Transactions;
using ClusterLog.Kafka.Wire;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Kafka;

/// <summary>The Kafka front end of one broker. ApiVersions advertises exactly this table.</summary>
internal sealed class KafkaProtocol : IClientProtocol
{
    private readonly ClientServices _services;

    public KafkaProtocol(ClientServices services)
    {
        _services = services;
        KafkaApi[] apis =
        [
            .. Session(),
            .. Data(new(services), new(services), new(services)),
            .. GroupApis.Of(services),
            .. ShareApis.Of(services),
            .. TransactionApis.Of(services),
            .. Admin(new(services), new(services), new(services)),
            .. AdminApis.Of(services),
            .. ConfigApis.Of(services),
        ];
        Apis = apis.ToFrozenDictionary(static api => api.Versions.Key);
    }

    public FrozenDictionary<short, KafkaApi> Apis { get; }

    public RemovedClients RemovedClients { get; } = new();

    /// <exception cref="InvalidDataException">The broker does not serve that API.</exception>
    public KafkaApi GetApi(short key) =>
        Apis.GetValueOrDefault(key) ?? throw new InvalidDataException($"API {key} is not supported");

    public FramedConnection Accept(ConnectionContext transport) => new KafkaConnection(transport, this, _services);

    private KafkaApi[] Session() =>
    [
        KafkaApi.Of<ApiVersionsRequest, ApiVersionsResponse>(ListVersionsAsync, quota: null),
        KafkaApi.Of((KafkaRequest request, SaslHandshakeRequest body) => Task.FromResult(request.Connection.Sasl.Begin(request, body.Mechanism)), quota: null),
        KafkaApi.Of((KafkaRequest request, SaslAuthenticateRequest body) => request.Connection.Sasl.StepAsync(request, body.Token), quota: null),
    ];

    private Task<ApiVersionsResponse> ListVersionsAsync(KafkaRequest request, ApiVersionsRequest body)
    {
        request.Connection.Software = ClientSoftware.Of(body.SoftwareName);
        request.Connection.Caller.Software = $"{body.SoftwareName} {body.SoftwareVersion}".Trim();
        var response = ApiVersionsResponse.Of(KafkaError.None, Apis.Values.OrderBy(static api => api.Versions.Key));
        return Task.FromResult(KafkaFeatures.AddTo(response, _services.Metadata.Snapshot));
    }

    private static KafkaApi[] Data(ProduceHandler produce, FetchHandler fetch, OffsetHandler offsets) =>
    [
        new(typeof(ProduceRequest), typeof(ProduceResponse), QuotaClass.Produce, produce.ProduceAsync),
        KafkaApi.Of<FetchRequest, FetchResponse>(fetch.FetchAsync, QuotaClass.Fetch),
        KafkaApi.Of<ListOffsetsRequest, ListOffsetsResponse>(offsets.ListAsync),
        KafkaApi.Of<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>(offsets.FindEpochEndAsync),
        KafkaApi.Of<DeleteRecordsRequest, DeleteRecordsResponse>(offsets.DeleteRecordsAsync),
    ];

    private static KafkaApi[] Admin(MetadataHandler metadata, TopicHandler topics, AclHandler acls) =>
    [
        KafkaApi.Of<MetadataRequest, MetadataResponse>(metadata.DescribeAsync, QuotaClass.Essential),
        KafkaApi.Of<DescribeClusterRequest, DescribeClusterResponse>(metadata.DescribeClusterAsync),
        KafkaApi.Of<CreateTopicsRequest, CreateTopicsResponse>(topics.CreateAsync),
        KafkaApi.Of<DeleteTopicsRequest, DeleteTopicsResponse>(topics.DeleteAsync),
        KafkaApi.Of<CreatePartitionsRequest, CreatePartitionsResponse>(topics.GrowAsync),
        KafkaApi.Of<DescribeAclsRequest, DescribeAclsResponse>(acls.DescribeAsync),
        KafkaApi.Of<CreateAclsRequest, CreateAclsResponse>(acls.CreateAsync),
        KafkaApi.Of<DeleteAclsRequest, DeleteAclsResponse>(acls.DeleteAsync),
    ];
}
