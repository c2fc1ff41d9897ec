using Google.Cloud.PubSub.V1;
using Grpc.Core;

namespace ClusterLog.PubSub;

/// <summary>
/// Lists Pub/Sub schemas, of which there are none, so that tools which walk a whole project work. The other methods of
/// <c>google.pubsub.v1.SchemaService</c> are not served.
/// </summary>
[BindServiceMethod(typeof(WeighingBinder), nameof(WeighingBinder.Bind))]
internal sealed class SchemaListService : SchemaService.SchemaServiceBase
{
    public override Task<ListSchemasResponse> ListSchemas(ListSchemasRequest request, ServerCallContext context) =>
        Task.FromResult(new ListSchemasResponse());
}
