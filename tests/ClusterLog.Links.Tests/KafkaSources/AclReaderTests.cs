using ClusterLog.Kafka.Admin;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Links.Tests.KafkaSources;

public sealed class AclReaderTests
{
    [Fact]
    public void Translate_OfADenyThatDoesNotCarryOver_DropsTheAllowsThatItMayRestrict()
    {
        AclEntry[] kept =
        [
            new("User:a", AclResourceType.Topic, "orders", AclOperation.Read),
            new("User:a", AclResourceType.Topic, "pay-eu", AclOperation.Write),
            new("User:b", AclResourceType.Cluster, "*", AclOperation.Describe) { IsDeny = true, Host = "::1" },
        ];
        AclEntry[] lost =
        [
            new("Group:interns", AclResourceType.Topic, "pay", AclOperation.Read) { IsDeny = true, IsPrefix = true },
            new("User:a", (AclResourceType)7, "b", (AclOperation)13),
            new("User:a", AclResourceType.Topic, "pay-eu", AclOperation.Read),
            new("User:b", AclResourceType.Topic, "*", AclOperation.All),
        ];
        var findings = new List<LinkFinding>();

        var entries = AclReader.Translate(kept.Concat(lost).Select(AclBinding.Of), findings);

        Assert.Equal(kept, entries);
        Assert.Equal(
            [$"{lost[0]}", "allow User:a CreateTokens on User 'b' from *", $"{lost[2]}", $"{lost[3]}"],
            findings.Select(finding => finding.Name));
        Assert.Equal(3, findings.Count(finding => finding.Severity == FindingSeverity.Error));
    }
}
