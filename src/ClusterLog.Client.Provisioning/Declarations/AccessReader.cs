using System.Text.Json;
using ClusterLog.Client.Provisioning.Syntax;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Provisioning.Declarations;

/// <summary>Reads roles, ACLs and quotas.</summary>
internal static class AccessReader
{
    private static readonly AclResourceType[] Types = Enum.GetValues<AclResourceType>();
    private static readonly AclOperation[] Operations = Enum.GetValues<AclOperation>();

    public static string[] RoleKeys { get; } = ["name", "users"];

    public static string[] AclKeys { get; } = ["principal", .. Types.Select(WordFor), "allow", "deny", "host"];

    public static string[] QuotaKeys { get; } = ["user", "produceBytes", "fetchBytes", "requests", "connections"];

    /// <summary>How a file spells a resource type or an operation.</summary>
    public static string WordFor<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());

    public static void ReadRole(Fields fields, DeclarationSet set)
    {
        if (fields.Required("name") is not { } role)
        {
            return;
        }

        foreach (var user in fields.Texts("users"))
        {
            if (user.Text.Contains(", ", StringComparison.Ordinal) && !user.IsQuoted)
            {
                fields.Error(user.At, "write several users as a list, such as [alice, bob]");
            }
            else if (IsValid(fields, user.At, new(SecurityAction.GrantRoles, user.Text) { Roles = [role] }))
            {
                set.Members.TryAdd((role, user.Text), fields.Origin);
            }
        }
    }

    public static void ReadAcl(Fields fields, DeclarationSet set)
    {
        var (principal, host) = (fields.Required("principal"), fields.Text("host") ?? SecurityNames.Any);
        var resources = Types.SelectMany(type => ReadNames(fields, type), static (type, name) => (type, name)).ToList();
        List<(AclOperation, bool)> rules = [.. ReadOperations(fields, "allow"), .. ReadOperations(fields, "deny")];
        if (!fields.HasErrors && (resources.Count == 0 || rules.Count == 0))
        {
            fields.Error(fields.Origin.At, resources.Count == 0
                ? $"name a resource with one of {string.Join(", ", Types.Select(WordFor))}"
                : "list operations under 'allow' or 'deny'");
        }

        foreach (var (type, name) in principal is null ? [] : resources)
        {
            foreach (var (operation, isDeny) in rules)
            {
                var acl = AclText.ToEntry(principal!, type, name, operation) with { IsDeny = isDeny, Host = host };
                if (IsValid(fields, fields.Origin.At, new(SecurityAction.AddAcls) { Acls = [acl] }))
                {
                    set.Acls.TryAdd(acl, fields.Origin);
                }
            }
        }
    }

    public static void ReadQuota(Fields fields, DeclarationSet set)
    {
        var user = fields.Required("user");
        var quota = new Quota(
            ReadSize(fields, "produceBytes"),
            ReadSize(fields, "fetchBytes"),
            fields.Number("requests", min: 0),
            fields.Number("connections", min: 0));
        if (user is not null && IsValid(fields, fields.Origin.At, new(SecurityAction.SetQuota, user) { Quota = quota }))
        {
            set.Add(set.Quotas, user, new(fields.Origin, user, quota), static one => one.Origin);
        }
    }

    private static IEnumerable<string> ReadNames(Fields fields, AclResourceType type) => type == AclResourceType.Cluster
        ? fields.Flag("cluster") == true ? [SecurityNames.Any] : []
        : fields.Texts(WordFor(type)).Select(static name => name.Text);

    private static List<(AclOperation, bool)> ReadOperations(Fields fields, string key)
    {
        var words = Array.ConvertAll(Operations, WordFor);
        var found =
            from item in fields.Texts(key)
            from text in item.Text.Split(',')
            let word = fields.Choose(item.At, key, text, words)
            where word is not null
            select (Operations[Array.IndexOf(words, word)], key == "deny");
        return [.. found.Distinct()];
    }

    private static long? ReadSize(Fields fields, string key)
    {
        if (fields.Text(key) is not { } text)
        {
            return null;
        }

        if (SizeParser.TryParse(text.EndsWith("/s", StringComparison.Ordinal) ? text[..^2] : text, out var bytes))
        {
            return bytes;
        }

        fields.Error(key, $"'{key}' must be {SizeParser.Expected}; found {Diagnostics.Quote(text)}");
        return null;
    }

    private static bool IsValid(Fields fields, Location at, SecurityChange change)
    {
        var problem = SecurityValidation.Check(change);
        if (problem is not null)
        {
            fields.Error(at, problem);
        }

        return problem is null;
    }
}
