using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Admin;

/// <summary>Administers ACLs. Those on subscriptions, which Kafka lacks, are neither listed nor deleted.</summary>
internal sealed class AclHandler(ClientServices services)
{
    private readonly SecurityService _security = new(services);

    public async Task<DescribeAclsResponse> DescribeAsync(KafkaRequest request, DescribeAclsRequest filter)
    {
        var (error, message, acls) = await request.CallAsync(KafkaErrors.OfCluster, call => Task.FromResult(Find(call, filter)));
        return new(request.ThrottleMs, error, message,
        [
            .. from acl in acls ?? []
               group new DescribeAclsResponse.Acl(acl.Principal!, acl.Host!, acl.Operation, acl.Permission) by (acl.Type, acl.Name, acl.Pattern) into resource
               select new DescribeAclsResponse.Resource(resource.Key.Type, resource.Key.Name, resource.Key.Pattern, [.. resource]),
        ]);
    }

    public async Task<CreateAclsResponse> CreateAsync(KafkaRequest request, CreateAclsRequest body) => new(
        request.ThrottleMs,
        await body.Acls.MapAsync(async acl =>
        {
            var (error, message, _) = await ChangeAsync(request, SecurityAction.AddAcls, [acl]);
            return new CreateAclsResponse.Result(error, message);
        }));

    public async Task<DeleteAclsResponse> DeleteAsync(KafkaRequest request, DeleteAclsRequest body)
    {
        var results = new List<DeleteAclsResponse.Result>();
        foreach (var filter in body.Filters)
        {
            request.Connection.Closed.ThrowIfCancellationRequested();
            var (error, message, found) = await request.CallAsync(KafkaErrors.OfCluster, call => Task.FromResult(Find(call, filter)));
            var deleted = new List<DeleteAclsResponse.Acl>();
            foreach (var chunk in (found ?? []).Chunk(SecurityLimits.AclsPerChangeMax).TakeWhile(_ => error == KafkaError.None))
            {
                (error, message, var isDone) = await ChangeAsync(request, SecurityAction.RemoveAcls, chunk);
                deleted.AddRange(chunk.Where(_ => isDone).Select(static acl => new DeleteAclsResponse.Acl(
                    KafkaError.None, null, acl.Type, acl.Name!, acl.Pattern, acl.Principal!, acl.Host!, acl.Operation, acl.Permission)));
            }

            results.Add(new(error, message, [.. deleted]));
        }

        return new(request.ThrottleMs, [.. results]);
    }

    private AclBinding[] Find(KafkaCall call, AclBinding filter)
    {
        var acls = _security.ListAcls(call)
            .Where(static acl => acl.ResourceType
                is not (AclResourceType.Subscription or AclResourceType.Subject or AclResourceType.Channel));
        var isKnown = Enum.IsDefined(filter.Pattern) && Enum.IsDefined(filter.Permission);
        return isKnown && filter is { Type: > 0, Operation: > 0 }
            ? [.. acls.Select(AclBinding.Of).Where(filter.Matches)]
            : throw new KafkaErrorException(
                KafkaError.InvalidRequest, "An ACL filter has an unknown type, pattern, operation or permission.");
    }

    private Task<Outcome<bool>> ChangeAsync(KafkaRequest request, SecurityAction action, AclBinding[] acls) => request.RunAsync(
        KafkaErrors.OfCluster,
        call => _security.AlterAsync(call, SecurityChange.NewId(), new(action) { Acls = Array.ConvertAll(acls, static acl => acl.ToEntry()) }, timeoutMs: 0));
}
