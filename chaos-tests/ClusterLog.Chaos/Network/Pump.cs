using System.Buffers;
using System.Net.Sockets;
using System.Threading.Channels;

namespace ClusterLog.Chaos.Network;

/// <summary>Carries the bytes of one connection in one direction, as its link lets them.</summary>
internal sealed class Pump
{
    private const int PieceBytesMax = 16 * 1024;

    /// <summary>What may be under way in one direction: beyond it the sender has to wait, as with a full window.</summary>
    private const int PiecesMax = 64;

    private readonly Socket _from;
    private readonly Socket _to;
    private readonly Link _link;
    private readonly Channel<(byte[] Bytes, int Count, Passage Passage)> _underWay =
        Channel.CreateBounded<(byte[] Bytes, int Count, Passage Passage)>(PiecesMax);

    private bool _isChecked;

    /// <param name="isChecked">All but the first piece, which is a handshake, is under checksums.</param>
    public Pump(Socket from, Socket to, Link link, bool isChecked) =>
        (_from, _to, _link, _isChecked) = (from, to, link, isChecked);

    /// <summary>Completes when the sender has ended and all has come through, or when the receiver takes no more.</summary>
    /// <param name="first">What was read from the connection already.</param>
    /// <param name="cancellationToken">The connection is over.</param>
    /// <exception cref="SocketException">The sender, or the link, has reset the connection.</exception>
    public async Task RunAsync(ReadOnlyMemory<byte> first, CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var taking = TakeAsync(first, ending.Token);
        try
        {
            await GiveAsync(cancellationToken);
        }
        finally
        {
            await ending.CancelAsync();
            await taking;
        }
    }

    private async Task TakeAsync(ReadOnlyMemory<byte> first, CancellationToken cancellationToken)
    {
        Exception? end = null;
        try
        {
            for (; !first.IsEmpty; first = first[Math.Min(first.Length, PieceBytesMax)..])
            {
                var count = Math.Min(first.Length, PieceBytesMax);
                var bytes = ArrayPool<byte>.Shared.Rent(PieceBytesMax);
                first.Span[..count].CopyTo(bytes);
                await _underWay.Writer.WriteAsync((bytes, count, _link.Admit(count)), cancellationToken);
            }

            while (true)
            {
                var bytes = ArrayPool<byte>.Shared.Rent(PieceBytesMax);
                var count = await _from.ReceiveAsync(bytes.AsMemory(0, PieceBytesMax), cancellationToken);
                if (count == 0)
                {
                    return;
                }

                await _underWay.Writer.WriteAsync((bytes, count, _link.Admit(count)), cancellationToken);
            }
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            end = e;
        }
        finally
        {
            // A reset comes behind what was sent before it.
            _underWay.Writer.Complete(end);
        }
    }

    private async Task GiveAsync(CancellationToken cancellationToken)
    {
        var isFirst = true;
        try
        {
            await foreach (var (bytes, count, passage) in _underWay.Reader.ReadAllAsync(cancellationToken))
            {
                await _link.PassAsync(passage, cancellationToken);
                if (passage.IsReset)
                {
                    throw new SocketException((int)SocketError.ConnectionReset);
                }

                // TLS authenticates every byte.
                _isChecked |= isFirst && Caller.IsTls(bytes.AsSpan(0, count));
                if (passage.IsFlipped)
                {
                    Damage(bytes.AsSpan(0, count), passage.Draw, isFirst);
                }

                isFirst = false;

                if (!await TrySendAsync(bytes.AsMemory(0, count), cancellationToken))
                {
                    return;
                }

                ArrayPool<byte>.Shared.Return(bytes);
            }
        }
        catch (SocketException)
        {
            // A reset travels like everything else: whoever is cut off does not hear of it.
            await _link.OpenAsync(cancellationToken);
            throw;
        }

        await _link.OpenAsync(cancellationToken);
        _to.Shutdown(SocketShutdown.Send);
    }

    private void Damage(Span<byte> piece, int draw, bool isFirst)
    {
        if (!_isChecked)
        {
            BitFlips.TryFlipInBatch(piece, draw);
        }
        else if (!isFirst)
        {
            BitFlips.Flip(piece, draw);
        }
    }

    // A receiver that is gone: that news is for the other direction to bring, if that is not cut.
    private async Task<bool> TrySendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        try
        {
            for (var sent = 0; sent < bytes.Length;)
            {
                sent += await _to.SendAsync(bytes[sent..], cancellationToken);
            }

            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
