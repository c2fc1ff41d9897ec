using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

[Api(29, 1, 3, Flexible = 2)]
internal sealed record DescribeAclsRequest(sbyte Type, string? Name, AclPattern Pattern, string? Principal, string? Host, sbyte Operation, AclPermission Permission)
    : AclBinding(Type, Name, Pattern, Principal, Host, Operation, Permission);

internal sealed record DescribeAclsResponse(int ThrottleMs, KafkaError Error, string? Message, DescribeAclsResponse.Resource[] Resources)
{
    public sealed record Resource(sbyte Type, string Name, AclPattern Pattern, Acl[] Acls);

    public sealed record Acl(string Principal, string Host, sbyte Operation, AclPermission Permission);
}

[Api(30, 1, 3, Flexible = 2)]
internal sealed record CreateAclsRequest(AclBinding[] Acls);

internal sealed record CreateAclsResponse(int ThrottleMs, CreateAclsResponse.Result[] Results)
{
    public sealed record Result(KafkaError Error, string? Message);
}

[Api(31, 1, 3, Flexible = 2)]
internal sealed record DeleteAclsRequest(AclBinding[] Filters);

internal sealed record DeleteAclsResponse(int ThrottleMs, DeleteAclsResponse.Result[] Results)
{
    public sealed record Result(KafkaError Error, string? Message, Acl[] Deleted);

    public sealed record Acl(
        KafkaError Error, string? Message, sbyte Type, string Name, AclPattern Pattern, string Principal, string Host, sbyte Operation, AclPermission Permission);
}
