using ClusterLog.Broker.Services.Admin;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The rows of <see cref="ApiTable"/> for tenants.</summary>
internal static class TenantRoutes
{
    public static ApiRoute[] Of(TenantService tenants) =>
    [
        ApiRoute.Command<AlterTenantRequest, AlterTenantResponse>((request, body) =>
            tenants.AlterAsync(request, body.ChangeId, body.Change, body.TimeoutMs)),
        ApiRoute.Pooled<ListTenantsRequest>((request, body) =>
            request.Succeed(new ListTenantsResponse(tenants.List(request, body.Name)))),
    ];
}
