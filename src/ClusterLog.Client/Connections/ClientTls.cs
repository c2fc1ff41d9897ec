using ClusterLog.Protocol;
using ClusterLog.Protocol.Transports;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Connections;

/// <summary>Adds TLS to a client's connections, with the newest valid content of its files. Thread safe.</summary>
internal sealed class ClientTls
{
    private readonly TlsFiles _files;
    private readonly ILogger _logger;
    private volatile TlsSnapshot _current;

    /// <exception cref="ClusterLogException">A file is unreadable or invalid.</exception>
    public ClientTls(TlsFiles files, ILogger logger)
    {
        (_files, _logger) = (files, logger);
        try
        {
            _current = files.Load();
        }
        catch (IOException error)
        {
            throw new ClusterLogException(ErrorCode.InvalidArgument, error.Message, error);
        }
    }

    /// <summary>A <see cref="StreamLayer"/>.</summary>
    public Task<Stream> ConnectAsync(RawStream raw, string? host, CancellationToken cancellationToken)
    {
        try
        {
            _current = _files.Load(_current);
        }
        catch (IOException error)
        {
            ConnectionLog.CertificatesKept(_logger, error.Message);
        }

        return TlsStream.ConnectAsync(raw, host!, _current, check: null, cancellationToken);
    }
}
