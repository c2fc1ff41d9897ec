using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace ClusterLog.Protocol.Transports;

/// <summary>The stream below a <see cref="StreamLayer"/>. By default it owns neither its input nor its socket.</summary>
/// <param name="input">The bytes received from the socket.</param>
/// <param name="socket">Written directly, so a completed write has reached the operating system.</param>
internal sealed class RawStream(Stream input, Socket socket) : Stream
{
    private Memory<byte> _peeked;

    /// <summary>Whether the first bytes received were TLS; null until enough have arrived.</summary>
    public bool? StartsWithTls { get; private set; }

    /// <summary>While true, reads continue on the thread pool, so public-key operations do not stall a socket thread.</summary>
    public bool IsHandshaking { get; set; } = true;

    /// <summary>Whether disposing it disposes its input, for a layer that is used without its transport.</summary>
    public bool OwnsInput { get; set; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Waits for the first bytes and returns <see cref="StartsWithTls"/>. They remain to be read.</summary>
    /// <exception cref="EndOfStreamException">The connection was closed first.</exception>
    public async ValueTask<bool> DetectTlsAsync(CancellationToken cancellationToken)
    {
        if (StartsWithTls is null)
        {
            var prefix = new byte[TlsRecord.PrefixBytes];
            await input.ReadExactlyAsync(prefix, cancellationToken).ConfigureAwait(false);
            (_peeked, StartsWithTls) = (prefix, TlsRecord.IsStart(prefix));
        }

        return StartsWithTls.Value;
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        IsHandshaking || !_peeked.IsEmpty ? ReadAndYieldAsync(buffer, cancellationToken) : input.ReadAsync(buffer, cancellationToken);

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (await socket.SendAsync(buffer, cancellationToken).ConfigureAwait(false) != buffer.Length)
        {
            throw new SocketException((int)SocketError.ConnectionAborted);
        }
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
        // Writes are not buffered.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing && OwnsInput)
        {
            input.Dispose();
        }

        base.Dispose(disposing);
    }

    private async ValueTask<int> ReadAndYieldAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        await DetectTlsAsync(cancellationToken).ConfigureAwait(false);
        var count = _peeked.IsEmpty ? await input.ReadAsync(buffer, cancellationToken).ConfigureAwait(false) : TakePeeked(buffer);
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return count;
    }

    private int TakePeeked(Memory<byte> buffer)
    {
        var count = Math.Min(buffer.Length, _peeked.Length);
        _peeked[..count].CopyTo(buffer);
        _peeked = _peeked[count..];
        return count;
    }
}
