namespace ClusterLog.Aws.Wire;

/// <summary>Reads <c>arn:partition:service:region:account:resource</c>. A cluster has one namespace, so only the resource identifies.</summary>
internal static class Arn
{
    /// <summary>Null unless it is an ARN of the service.</summary>
    public static string? Resource(string? arn, string service) => arn?.Split(':', 6) is ["arn", _, var found, _, _, [_, ..] resource] && found == service ? resource : null;

    public static string QueueName(Parameters arn) => Resource(arn.Required, "sqs") ?? throw AwsException.Invalid(arn.Name, arn.Required, "Must be the ARN of a queue.");
}
