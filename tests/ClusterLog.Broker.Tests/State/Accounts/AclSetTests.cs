using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Tests.State.Accounts;

public class AclSetTests
{
    private static readonly string[] Names = ["a", "ab", "abc", "b"];
    private static readonly string[] Universe = [.. Names, .. Names.Select(static name => name + "z"), "z"];
    private static readonly SecuritySnapshot Users = new()
    {
        Users = SecuritySnapshot.Empty.Users.Add("ann", new("ann", [], ["ops"], 1)).Add("root", new("root", [], ["admin"], 2)),
    };

    [Fact]
    public void Allows_RandomRules_AgreesWithLinearScan() => Assert.All(Enumerable.Range(0, 400), static seed =>
    {
        var random = new Random(seed);
        var state = Users with { Acls = new([.. Enumerable.Range(0, random.Next(40)).Select(_ => Draw(random))]) };
        foreach (var operation in Enum.GetValues<AclOperation>())
        {
            var allowed = Universe.Where(name => Scan(state.Acls.Entries, name, operation)).ToArray();
            Assert.Equal(allowed, Universe.Where(name => state.Allows("ann", "::1", AclResourceType.Topic, name, operation)));
            Assert.Equal(allowed.Length > 0, state.AllowsAny("ann", "::1", AclResourceType.Topic, operation));
            Assert.All(Names.Append(""), prefix => Assert.Equal(
                !Universe.Except(allowed).Any(name => name.StartsWith(prefix, StringComparison.Ordinal)),
                state.AllowsPrefix("ann", "::1", AclResourceType.Topic, prefix, operation)));
            Assert.True(state.Allows("root", "::1", AclResourceType.Topic, "a", operation));
        }
    });

    [Fact]
    public void Allows_AfterFirstUse_AllocatesNothing()
    {
        var state = Users with { Acls = new([new("Role:ops", AclResourceType.Topic, "a", AclOperation.Write) { IsPrefix = true }]) };
        Assert.Equal(0, Enumerable.Range(0, 5).Min(_ =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            Assert.True(state.Allows("ann", "::1", AclResourceType.Topic, "ab", AclOperation.Write));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }));
    }

    internal static AclEntry Draw(Random random)
    {
        T Pick<T>(params T[] items) => items[random.Next(items.Length)];
        var name = Pick<string>([.. Names, "*"]);
        var principal = Pick("User:ann", "User:ops", "User:*", "Role:ops", "Role:ann");
        return new(principal, Pick(AclResourceType.Topic, AclResourceType.Group), name, Pick(Enum.GetValues<AclOperation>()))
        {
            IsPrefix = name != "*" && Pick(true, false),
            IsDeny = Pick(true, false, false),
            Host = Pick("*", "*", "::1", "127.0.0.1"),
        };
    }

    private static bool Scan(IEnumerable<AclEntry> acls, string name, AclOperation operation)
    {
        AclOperation[] implying = operation == AclOperation.Describe ? [AclOperation.Read, AclOperation.Write, AclOperation.Delete, AclOperation.Alter]
            : operation == AclOperation.DescribeConfigs ? [AclOperation.AlterConfigs] : [];
        var matching = acls
            .Where(static acl => acl is { Principal: "User:ann" or "User:*" or "Role:ops", Host: "*" or "::1", ResourceType: AclResourceType.Topic })
            .Where(acl => acl.IsPrefix ? name.StartsWith(acl.ResourceName, StringComparison.Ordinal) : acl.ResourceName == "*" || acl.ResourceName == name)
            .Where(acl => acl.Operation == operation || acl.Operation == AclOperation.All || (!acl.IsDeny && implying.Contains(acl.Operation)))
            .ToList();
        return matching.Count > 0 && !matching.Exists(static acl => acl.IsDeny);
    }
}
