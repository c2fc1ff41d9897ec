using System.Text;
using ClusterLog.Kafka.Tests.Connections;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class ScramCredentialTests(SecureBroker cluster) : IClassFixture<SecureBroker>
{
    private const string NewPassword = "another long password";

    [Fact]
    public async Task Upsert_OfOneMechanism_LogsIn_AndKeepsTheOther()
    {
        var user = await cluster.CreateUserAsync();
        using var admin = cluster.Admin(cluster.Login("admin"));

        await admin.AlterUserScramCredentialsAsync([Upsert(user)]);

        var described = (await admin.DescribeUserScramCredentialsAsync([user])).UserScramCredentialsDescriptions[0];
        Assert.Equal([8192, 5000], described.ScramCredentialInfos.Select(one => one.Iterations));
        AssertLogsIn(cluster.Login(user));
        AssertLogsIn([.. cluster.Login(user, "SCRAM-SHA-512"), $"sasl.password={NewPassword}"]);
        AssertLogsIn([.. cluster.Login(user, "PLAIN"), $"sasl.password={NewPassword}"]);

        UserScramCredentialDeletion[] deletion = [new() { User = user, Mechanism = ScramMechanism.ScramSha512 }];
        await admin.AlterUserScramCredentialsAsync(deletion);
        var again = await Assert.ThrowsAsync<AlterUserScramCredentialsException>(
            () => admin.AlterUserScramCredentialsAsync(deletion));
        Assert.Equal(ErrorCode.ResourceNotFound, again.Results[0].Error.Code);

        void AssertLogsIn(string[] login)
        {
            using var client = cluster.Admin(login);
            Assert.Equal(ErrorCode.NoError, client.GetMetadata(user, Patience).Topics[0].Error.Code);
        }
    }

    [Fact]
    public async Task Upsert_ThatIsWeakOrWouldEndTokenLogins_IsRefused()
    {
        await cluster.CreateUserAsync();
        await cluster.Native.Admin.Security.CreateUserAsync("oidc/ann", null, cancellationToken: Cancelled);
        using var admin = cluster.Admin(cluster.Login("admin"));

        var error = await Assert.ThrowsAsync<AlterUserScramCredentialsException>(
            () => admin.AlterUserScramCredentialsAsync([Upsert("oidc/ann"), Upsert("weak", iterations: 100)]));

        Assert.All(error.Results, result => Assert.Equal(ErrorCode.UnacceptableCredential, result.Error.Code));
    }

    private static UserScramCredentialUpsertion Upsert(string user, int iterations = 5000) => new()
    {
        User = user,
        ScramCredentialInfo = new() { Mechanism = ScramMechanism.ScramSha512, Iterations = iterations },
        Password = Encoding.UTF8.GetBytes(NewPassword),
        Salt = Encoding.UTF8.GetBytes("a salt"),
    };
}
