using System.Diagnostics;
using System.Text;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Programs;

namespace RocketAspire.Production.Stores;

/// <summary>One running step of <c>store.sh</c>. It may take any time while its bytes keep flowing.</summary>
internal sealed class StoreStep : IDisposable
{
    private const int BufferBytes = 64 * 1024;

    private readonly string _node;
    private readonly OuterProgram _bash;
    private readonly Process _process;
    private readonly StepOutput _output;
    private readonly Task<string> _errors;
    private readonly CancellationToken _token;
    private readonly CancellationTokenSource _silence;
    private readonly CancellationTokenRegistration _killing;

    /// <param name="script">Bash reads no further than its end, so the rest of the input reaches the step.</param>
    /// <param name="marker">What the script prints last.</param>
    public StoreStep(string node, OuterProgram bash, string script, string marker, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        (_node, _bash, _token) = (node, bash, token);
        _process = bash.Start(keepsInput: true);
        _output = new(_process.StandardOutput.BaseStream, marker);
        _errors = _process.StandardError.ReadToEndAsync(CancellationToken.None);
        _silence = CancellationTokenSource.CreateLinkedTokenSource(token);
        _killing = _silence.Token.Register(Kill);
        TryWrite(Encoding.UTF8.GetBytes(script));
    }

    /// <summary>Fills the buffer, unless the output ends. It blocks, because the pipes of Windows do.</summary>
    public int Read(Span<byte> buffer)
    {
        _silence.CancelAfter(_bash.Limit);
        return _output.Read(buffer);
    }

    /// <summary>For a caller that needn't read to the end.</summary>
    /// <exception cref="ToolException"><see cref="Read"/> has returned less than the step has printed.</exception>
    public Task DemandUncutAsync() => _output.IsCut ? EndAsync() : Task.CompletedTask;

    /// <returns>False when the step has ended; <see cref="EndAsync"/> then tells why.</returns>
    public bool TryWrite(ReadOnlySpan<byte> bytes)
    {
        _silence.CancelAfter(_bash.Limit);
        try
        {
            _process.StandardInput.BaseStream.Write(bytes);
            _process.StandardInput.BaseStream.Flush();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Gives this step's output to another step, and waits for the end of both.</summary>
    /// <param name="count">Receives the size of each piece.</param>
    public async Task PipeToAsync(StoreStep receiver, Action<int> count)
    {
        var isDelivered = await Task.Run(() => Pump(receiver, count), _token).WaitAsync(_token);
        if (isDelivered) await EndAsync();
        await receiver.EndAsync();
        if (!isDelivered) throw new ToolException(ToolExit.Failed, $"{receiver._node} has taken only a part of the files of {_node}");
    }

    public async Task<string> EndAsync()
    {
        CloseInput();
        try
        {
            var output = await Task.Run(_output.ReadText, _silence.Token).WaitAsync(_silence.Token);
            await _process.WaitForExitAsync(_silence.Token);
            _silence.Token.ThrowIfCancellationRequested();
            if (_process.ExitCode == 0 && _output.IsWhole) return output;
            if (_process.ExitCode == 0) throw new ToolException(ToolExit.Failed, $"{_node}: {_bash} has dropped the end of its output");
            var errors = ProgramAnswer.Lines(await _errors.WaitAsync(_silence.Token));
            var reason = errors.TakeLast(3).DefaultIfEmpty($"{_bash} ended with {_process.ExitCode}");
            throw new ToolException(ToolExit.Failed, $"{_node}: {string.Join("; ", reason)}");
        }
        catch (OperationCanceledException) when (!_token.IsCancellationRequested)
        {
            throw new ToolException(ToolExit.Unreachable, $"{_node}: {_bash} was silent for {_bash.LimitSeconds} s; --wait allows more");
        }
    }

    public void Dispose()
    {
        _killing.Dispose();
        Kill();
        CloseInput();
        _process.StandardOutput.Dispose();
        _process.Dispose();
        _silence.Dispose();
    }

    private bool Pump(StoreStep receiver, Action<int> count)
    {
        var buffer = new byte[BufferBytes];
        while (true)
        {
            var length = Read(buffer);
            if (length == 0) return true;
            if (!receiver.TryWrite(buffer.AsSpan(0, length))) return false;
            count(length);
        }
    }

    private void CloseInput()
    {
        try
        {
            _process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The exit code tells why the step has ended early.
        }
    }

    private void Kill()
    {
        try
        {
            if (!_process.HasExited) _process.Kill(entireProcessTree: true);
        }
        catch (AggregateException)
        {
            // A process behind sudo ends when its pipes close.
        }
    }
}
