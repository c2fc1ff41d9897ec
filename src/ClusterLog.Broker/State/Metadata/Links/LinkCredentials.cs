using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Sasl;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Decides which secrets a link needs, and which ones survive a change. Part of the state machine.</summary>
internal static class LinkCredentials
{
    /// <summary>The first secret that the definition needs and that is empty, in words, or null.</summary>
    public static string? FindMissing(LinkDefinition link, LinkSecrets secrets) =>
        Missing(link, secrets).FirstOrDefault();

    public static IEnumerable<string> Missing(LinkDefinition link, LinkSecrets secrets)
    {
        if (link.User.Length > 0 && secrets.Password.Length == 0)
        {
            yield return $"the password of user '{link.User}'";
        }

        if (link.ClientCertificate.Length > 0 && secrets.ClientKey.Length == 0)
        {
            yield return "the key of the client certificate";
        }

        if (link.RegistryUser.Length > 0 && secrets.RegistryPassword.Length == 0)
        {
            yield return $"the password of registry user '{link.RegistryUser}'";
        }
    }

    /// <summary>
    /// Fills in the secrets that a change leaves empty. A stored secret is kept only if it still goes to the same
    /// place with the same protection. Otherwise an administrator could obtain it by redirecting the link.
    /// </summary>
    public static LinkSecrets Merge(LinkInfo link, LinkDefinition after, LinkSecrets given)
    {
        var (before, stored) = (link.Definition, link.Secrets ?? new());
        var isSameSource = after.Bootstrap.All(before.Bootstrap.Contains);
        var isSameRegistry = after.RegistryUrl == before.RegistryUrl;
        var isSameTrust = after.CaCertificates == before.CaCertificates;
        var isSameIssuer = after.TokenUrl == before.TokenUrl && (isSameTrust || after.TokenUrl.Length == 0);
        var isAsProtected = !before.UsesTls || (after.UsesTls && isSameTrust);

        // Without a named mechanism, PLAIN is used over TLS if the source asks for it.
        var revealsPassword = after.Mechanism != before.Mechanism
            && (after.Mechanism == SaslMechanisms.Plain || (after.Mechanism.Length == 0 && after.UsesTls));
        var keepsPassword =
            isSameSource && isSameIssuer && isAsProtected && !revealsPassword && after.User == before.User;
        var keepsKey = isSameSource && isSameTrust && after.ClientCertificate == before.ClientCertificate
            && (isSameRegistry || after.RegistryUrl.Length == 0)
            && (isSameIssuer || after.TokenUrl.Length == 0);
        var keepsRegistryPassword = isSameRegistry && isSameTrust && after.RegistryUser == before.RegistryUser;
        return new()
        {
            Password = Choose(given.Password, stored.Password, keepsPassword),
            ClientKey = Choose(given.ClientKey, stored.ClientKey, keepsKey),
            RegistryPassword = Choose(given.RegistryPassword, stored.RegistryPassword, keepsRegistryPassword),
        };

        static string Choose(string given, string stored, bool isKept) => given.Length == 0 && isKept ? stored : given;
    }
}
