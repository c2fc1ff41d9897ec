using System.Security.Cryptography;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using Credential = ClusterLog.Kafka.Admin.DescribeUserScramCredentialsResponse.Credential;
using DescribedUser = ClusterLog.Kafka.Admin.DescribeUserScramCredentialsResponse.User;
using Upsertion = ClusterLog.Kafka.Admin.AlterUserScramCredentialsRequest.Upsertion;

namespace ClusterLog.Kafka.Admin;

/// <summary>Administers users' passwords, one SCRAM mechanism at a time. Salts and keys are never returned.</summary>
internal sealed class ScramHandler(SecurityService security)
{
    public async Task<DescribeUserScramCredentialsResponse> DescribeAsync(
        KafkaRequest request, DescribeUserScramCredentialsRequest body)
    {
        var (error, message, found) = await request.CallAsync(
            KafkaErrors.OfCluster, call => Task.FromResult(security.ListCredentials(call)));
        if (found is null)
        {
            return new(request.ThrottleMs, error, message, []);
        }

        var names = body.Users is null or []
            ? found.Select(static user => user.Key)
            : body.Users.Select(static user => user.Name);
        var users = names.CountBy(static name => name).Select(user =>
            user.Value > 1 ? Refuse(user.Key, KafkaError.DuplicateResource, "The request names the user twice.")
            : !found.Contains(user.Key) ? Refuse(user.Key, KafkaError.ResourceNotFound, "The user has no credential.")
            : new(user.Key, KafkaError.None, null, [.. found[user.Key].Order().Select(Describe)]));
        return new(request.ThrottleMs, KafkaError.None, null, [.. users]);
    }

    public async Task<AlterUserScramCredentialsResponse> AlterAsync(
        KafkaRequest request, AlterUserScramCredentialsRequest body)
    {
        var deletions = body.Deletions.ToLookup(static one => one.User, static one => one.Mechanism);
        var upsertions = body.Upsertions.ToLookup(static one => one.User);
        var users = deletions.Select(static user => user.Key).Union(upsertions.Select(static user => user.Key));
        return new(request.ThrottleMs, await users.MapAsync(async user =>
        {
            var (error, message, _) = await request.RunAsync(
                ErrorOf, call => AlterAsync(call, user, [.. upsertions[user]], [.. deletions[user]]));
            return new AlterUserScramCredentialsResponse.User(user, error, message);
        }));
    }

    private static DescribedUser Refuse(string user, KafkaError error, string message) => new(user, error, message, []);

    private static Credential Describe((ScramMechanism Mechanism, int Iterations) credential) =>
        new((sbyte)credential.Mechanism, credential.Iterations);

    private static KafkaError ErrorOf(ErrorCode code) => code switch
    {
        ErrorCode.UnknownUser => KafkaError.ResourceNotFound,
        ErrorCode.InvalidArgument => KafkaError.UnacceptableCredential,
        _ => KafkaErrors.OfCluster(code),
    };

    private Task AlterAsync(KafkaCall call, string user, Upsertion[] upsertions, sbyte[] deletions)
    {
        var (added, removed) = (Array.ConvertAll(upsertions, ToVerifier), Array.ConvertAll(deletions, ToMechanism));
        var mechanisms = added.Select(static one => one.Mechanism).Union(removed).Count();
        if ((added.Length > 0 && removed.Length > 0) || mechanisms < added.Length + removed.Length)
        {
            throw new KafkaErrorException(
                KafkaError.DuplicateResource,
                "A request either sets or deletes a user's credentials, and names each mechanism once.");
        }

        return security.AlterCredentialsAsync(call, user, added, removed);
    }

    private static ScramMechanism ToMechanism(sbyte number) => Enum.IsDefined((ScramMechanism)number)
        ? (ScramMechanism)number
        : throw new KafkaErrorException(KafkaError.UnsupportedSaslMechanism, $"SCRAM mechanism {number} is unknown.");

    // RFC 5802, section 3. The salted password itself is enough to log in, so it is not stored.
    private static ScramVerifier ToVerifier(Upsertion upsertion)
    {
        var (mechanism, salted) = (ToMechanism(upsertion.Mechanism), upsertion.SaltedPassword);
        if (upsertion.Iterations is < ScramVerifier.IterationsMin or > ScramVerifier.IterationsMax
            || upsertion.Salt.Length is 0 or > SecurityLimits.SaltBytesMax
            || salted.Length != ScramVerifier.KeyBytesOf(mechanism))
        {
            throw new KafkaErrorException(
                KafkaError.UnacceptableCredential,
                $"A credential needs {ScramVerifier.IterationsMin} to {ScramVerifier.IterationsMax} iterations, "
                + $"1 to {SecurityLimits.SaltBytesMax} bytes of salt, and a salted password as long as the hash.");
        }

        var storedKey = ScramVerifier.Hash(mechanism, ScramVerifier.Hmac(mechanism, salted, "Client Key"u8));
        var serverKey = ScramVerifier.Hmac(mechanism, salted, "Server Key"u8);
        CryptographicOperations.ZeroMemory(salted);
        return new(mechanism, upsertion.Iterations, upsertion.Salt, storedKey, serverKey);
    }
}
