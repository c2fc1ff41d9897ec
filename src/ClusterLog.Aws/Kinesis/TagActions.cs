using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Kinesis;

/// <summary>The tags and resource policies of streams and consumers.</summary>
internal static class TagActions
{
    public static async Task AddAsync(AwsCall call)
    {
        var resource = await FindAsync(call, AclOperation.Alter);
        var tags = call.Input["Tags"].Members().Count > 0 ? call.Input["Tags"] : throw AwsException.Missing("Tags");
        await call.ChangeAsync(resource.Replace(Add(resource.Definition, tags)));
    }

    public static async Task RemoveAsync(AwsCall call)
    {
        var resource = await FindAsync(call, AclOperation.Alter);
        await call.ChangeAsync(resource.Replace(Tags.Remove(resource.Definition, call.Input["TagKeys"])));
    }

    /// <param name="isPaged">True for ListTagsForStream.</param>
    public static async Task<Reply?> ListAsync(AwsCall call, bool isPaged)
    {
        var resource = await FindAsync(call, AclOperation.Describe);
        var (after, size) = (call.Input["ExclusiveStartTagKey"].Text ?? "", call.Input["Limit"].Number(1, 50) ?? 50);
        var (tags, hasMore) = Page.Cut(resource.Definition.Tags, after, size, static tag => tag.Key);
        return new()
        {
            ["Tags"] = tags.ConvertAll(static tag => new Reply { ["Key"] = tag.Key, ["Value"] = tag.Value }),
            ["HasMoreTags"] = isPaged ? hasMore : null,
        };
    }

    public static async Task PutPolicyAsync(AwsCall call)
    {
        var (resource, policy) = (await FindAsync(call, AclOperation.Alter), call.Input["Policy"].Required);
        try
        {
            AwsAccessPolicy.Parse(policy);
        }
        catch (FormatException error)
        {
            throw KinesisErrors.Invalid($"Invalid Policy: {error.Message}");
        }

        await resource.SetAsync(call, new() { [KinesisResource.PolicyAttribute] = policy });
    }

    public static async Task<Reply?> GetPolicyAsync(AwsCall call)
    {
        var resource = await FindAsync(call, AclOperation.Describe);
        return new() { ["Policy"] = PolicyOf(resource) ?? "{}" };
    }

    public static async Task DeletePolicyAsync(AwsCall call)
    {
        var resource = await FindAsync(call, AclOperation.Alter);
        if (PolicyOf(resource) is null)
        {
            throw KinesisErrors.NotFound(
                $"No resource policy found for resource ARN {call.Input["ResourceARN"].Text}.");
        }

        await resource.SetAsync(call, new() { [KinesisResource.PolicyAttribute] = "" });
    }

    public static Definition Add(Definition definition, Parameters tags) =>
        Tags.Add(definition, tags.Map()) ?? throw KinesisErrors.Invalid("A stream or consumer can have up to 50 tags.");

    private static string? PolicyOf(KinesisResource resource) =>
        resource.Definition.Get(KinesisResource.PolicyAttribute) is [_, ..] policy ? policy : null;

    private static async Task<KinesisResource> FindAsync(AwsCall call, AclOperation right)
    {
        if (call.Input["ResourceARN"].Text is not { } arn)
        {
            return (await DataStream.OfAsync(call, right)).Resource;
        }

        return Arn.Resource(arn, "kinesis")?.Split('/') switch
        {
            ["stream", var name] => (await DataStream.GetAsync(call, name, right)).Resource,
            ["stream", ..] => (await ConsumerActions.OfArnAsync(call, arn, right)).Consumer,
            _ => throw KinesisErrors.Constraint("ResourceARN", "be the ARN of a stream or a consumer"),
        };
    }
}
