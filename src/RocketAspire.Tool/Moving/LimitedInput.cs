namespace RocketAspire.Tool.Moving;

/// <summary>Refuses a message of an import before its reader, which holds a whole one in memory, has read too much of it.</summary>
internal sealed class LimitedInput(Stream input) : Stream
{
    /// <summary>More than the largest frame in base64, and less than the largest body that clients decompress.</summary>
    public const int MostBytes = 32 * 1024 * 1024;

    private long _sinceMessage;

    public override bool CanRead => true;
    public override bool CanSeek => false;
    public override bool CanWrite => false;
    public override long Length => throw new NotSupportedException();
    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public void EndMessage() => _sinceMessage = 0;

    /// <exception cref="FormatException">The message is too large.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_sinceMessage > MostBytes) throw new FormatException($"a message may take at most {MostBytes >> 20} MiB of the input");
        var length = await input.ReadAsync(buffer, cancellationToken);
        _sinceMessage += length;
        return length;
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();
    public override void SetLength(long value) => throw new NotSupportedException();
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    public override void Flush() => throw new NotSupportedException();
}
