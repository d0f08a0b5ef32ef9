using System.Text;

namespace RocketAspire.Production.Stores;

/// <summary>
/// The output of a step without the marker that ends it. <c>kubectl exec</c> can drop the end of an output and still exit with 0, and tar
/// accepts an archive that is cut between two files.
/// </summary>
internal sealed class StepOutput(Stream stream, string marker)
{
    private const int BufferBytes = 128 * 1024;

    private readonly byte[] _marker = Encoding.ASCII.GetBytes(marker);
    private readonly byte[] _buffer = new byte[BufferBytes];

    /// <summary>The bytes of the buffer that no caller has got yet.</summary>
    private Memory<byte> _pending;

    /// <summary>Whether the marker has arrived.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>Whether the stream has ended without the marker.</summary>
    public bool IsCut { get; private set; }

    /// <summary>The last bytes may be the beginning of the marker.</summary>
    private int Available => IsWhole || IsCut ? _pending.Length : Math.Max(0, _pending.Length - _marker.Length);

    /// <summary>Fills the target, unless the output ends. It doesn't wait for the end of the stream behind the marker.</summary>
    public int Read(Span<byte> target)
    {
        var filled = 0;
        while (true)
        {
            var count = Math.Min(Available, target.Length - filled);
            _pending.Span[..count].CopyTo(target[filled..]);
            _pending = _pending[count..];
            filled += count;
            if (filled == target.Length || IsWhole || IsCut) return filled;
            Receive();
        }
    }

    public string ReadText()
    {
        using var text = new MemoryStream();
        var piece = new byte[BufferBytes];
        while (Read(piece) is > 0 and var length) text.Write(piece, 0, length);
        return Encoding.UTF8.GetString(text.ToArray());
    }

    private void Receive()
    {
        _pending.CopyTo(_buffer);
        var received = stream.Read(_buffer.AsSpan(_pending.Length));
        _pending = _buffer.AsMemory(0, _pending.Length + received);
        var end = _pending.Span.IndexOf(_marker);
        (IsWhole, IsCut) = (end >= 0, received == 0);
        if (IsWhole) _pending = _pending[..end];
    }
}
