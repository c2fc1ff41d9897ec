using System.Buffers;
using System.IO.Pipelines;
using ClusterLog.Amqp.Connections;

namespace ClusterLog.Gateways.Tests.Amqp;

public sealed class ReadAheadTests
{
    private readonly ReadAhead _readAhead = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    // TLS puts a stream between the socket's pipe and the reader.
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task ExtendAsync_NoMoreArrives_ReturnsWhatIsThereAndLosesNothingLater(bool isStream, bool claimsInput)
    {
        var pipe = new Pipe(new(pauseWriterThreshold: 0));
        var input = isStream ? PipeReader.Create(pipe.Reader.AsStream()) : pipe.Reader;
        var sent = new byte[100_000];
        new Random(1).NextBytes(sent);
        await pipe.Writer.WriteAsync(sent.AsMemory(..10), Token);
        var read = await input.ReadAsync(Token);
        await pipe.Writer.WriteAsync(sent.AsMemory(10..), Token);

        (read, var failure) = await _readAhead.ExtendAsync(input, read, () => claimsInput, Token);

        Assert.Null(failure);
        Assert.Equal(sent, read.Buffer.ToArray());
        input.AdvanceTo(read.Buffer.End);
        await pipe.Writer.WriteAsync(sent.AsMemory(..10), Token);
        Assert.Equal(sent[..10], (await input.ReadAsync(Token)).Buffer.ToArray());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ExtendAsync_ConnectionIsReset_ReturnsWhatWasReadAndTheFailure(bool isStream)
    {
        var pipe = new Pipe();
        var input = isStream ? PipeReader.Create(pipe.Reader.AsStream()) : pipe.Reader;
        byte[] sent = [1, 2, 3];
        await pipe.Writer.WriteAsync(sent, Token);
        var first = await input.ReadAsync(Token);
        var reset = new IOException("reset");
        await pipe.Writer.CompleteAsync(reset);

        var (read, failure) = await _readAhead.ExtendAsync(input, first, static () => false, Token);

        Assert.Equal(sent, read.Buffer.ToArray());
        Assert.Same(reset, failure?.SourceException);
    }

    [Fact]
    public async Task ExtendAsync_LongInput_StopsAtTheLimit()
    {
        var input = PipeReader.Create(new MemoryStream(new byte[4 * ReadAhead.BytesMax]));
        var first = await input.ReadAsync(Token);
        var (read, failure) = await _readAhead.ExtendAsync(input, first, static () => true, Token);

        Assert.Null(failure);
        Assert.Equal(ReadAhead.BytesMax, read.Buffer.Length);
    }

    [Fact]
    public void TryEnter_AtTheLimit_FailsUntilOneLeaves()
    {
        Assert.Equal(ReadAhead.ConnectionsMax, Enumerable.Range(0, 100).Count(_ => _readAhead.TryEnter()));
        _readAhead.Leave();
        Assert.True(_readAhead.TryEnter());
    }
}
