using ClusterLog.Broker.Services.Admin;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The API that reports on encryption at rest.</summary>
internal static class EncryptionRoutes
{
    public static ApiRoute[] Of(EncryptionService encryption) =>
    [
        ApiRoute.Async<DescribeEncryptionRequest>(async (request, _) =>
        {
            var (keyId, brokers, directories, topics, isCollecting) = await encryption.DescribeAsync(request);
            request.Succeed(new DescribeEncryptionResponse(keyId, brokers, directories, topics, isCollecting));
        }),
    ];
}
