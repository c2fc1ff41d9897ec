using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Server.Hosting;

/// <summary>Chooses how a gateway's session logs in to the brokers.</summary>
internal static class LocalCredentials
{
    public static Credentials Of(ClientServices services, Session session, bool isRouting)
    {
        // Older brokers reject a ticket whose user has no account.
        var snapshot = services.Metadata.Snapshot;
        var level = snapshot.Security.Users.ContainsKey(session.User) ? FeatureLevel.Gateways : FeatureLevel.Tenants;
        var usesTickets = isRouting || snapshot.FeatureLevel >= level;
        return usesTickets && services.Options.Authentication.Mode != AuthenticationMode.Off
            ? Session.WithTickets(session.User, Issue, () => session.IsValid).Credentials
            : session.Credentials;

        // The version is read first, so a session from before a password change cannot get a ticket for the new one.
        string Issue()
        {
            var version = services.Metadata.Snapshot.Security.Users.GetValueOrDefault(session.User)?.CredentialVersion;
            var holder = new LoginTickets.Holder(session.User, version ?? LoginTickets.Holder.NoAccount);
            return session.IsValid ? services.Tickets.Issue(holder with { IsRouting = isRouting }) : "ended";
        }
    }
}
