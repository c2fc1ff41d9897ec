using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

[Api(50, 0, 0, Flexible = 0)]
internal sealed record DescribeUserScramCredentialsRequest(DescribeUserScramCredentialsRequest.User[]? Users)
{
    public sealed record User(string Name);
}

internal sealed record DescribeUserScramCredentialsResponse(
    int ThrottleMs, KafkaError Error, string? Message, DescribeUserScramCredentialsResponse.User[] Users)
{
    public sealed record User(string Name, KafkaError Error, string? Message, Credential[] Credentials);

    public sealed record Credential(sbyte Mechanism, int Iterations);
}

[Api(51, 0, 0, Flexible = 0)]
internal sealed record AlterUserScramCredentialsRequest(
    AlterUserScramCredentialsRequest.Deletion[] Deletions, AlterUserScramCredentialsRequest.Upsertion[] Upsertions)
{
    public sealed record Deletion(string User, sbyte Mechanism);

    public sealed record Upsertion(string User, sbyte Mechanism, int Iterations, byte[] Salt, byte[] SaltedPassword);
}

internal sealed record AlterUserScramCredentialsResponse(int ThrottleMs, AlterUserScramCredentialsResponse.User[] Users)
{
    public sealed record User(string Name, KafkaError Error, string? Message);
}
