using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Sasl;

/// <summary>A password and the keys last derived from it, so that further connections skip PBKDF2. Thread safe.</summary>
internal sealed class ScramPassword(ScramMechanism mechanism, string password)
{
    private readonly Lock _gate = new();
    private ScramVerifier? _verifier;
    private byte[] _clientKey = [];

    public bool Is(string other) => password == other;

    public (ScramVerifier Verifier, byte[] ClientKey) Derive(byte[] salt, int iterations)
    {
        lock (_gate)
        {
            if (_verifier?.Iterations != iterations || !_verifier.Salt.Span.SequenceEqual(salt))
            {
                _verifier = ScramVerifier.Derive(mechanism, password, salt, iterations, out _clientKey);
            }

            return (_verifier, _clientKey);
        }
    }
}
