using System.Net;

namespace ClusterLog.Web.Sessions;

/// <summary>The broker that hosts the API. Failures are <see cref="Client.ClusterLogException"/>s. Thread safe.</summary>
internal interface ILocalBroker
{
    /// <summary>The advertised address of its client port.</summary>
    string ClientAddress { get; }

    /// <summary>Checks a password, or a token if <paramref name="user"/> is null. Failures count against <paramref name="address"/>.</summary>
    /// <returns>The user, and a function that turns false when the login is revoked or expires.</returns>
    Task<(string User, Func<bool> IsValid)> LogInAsync(IPAddress address, string? user, string secret, CancellationToken cancellationToken);

    /// <summary>Fails if the user has had too many failed logins from the address.</summary>
    void CheckThrottle(IPAddress address, string user);
}
