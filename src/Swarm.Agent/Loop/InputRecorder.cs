using System.Buffers;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Loop;

/// <summary>
/// Records the loop's inputs to a file for replay in the simulator. Called only by the loop. If the file or the disk is
/// full, recording stops and the agent continues.
/// </summary>
internal sealed class InputRecorder : IDisposable
{
    /// <summary>The size limit: about a day of an idle agent, or a few hundred thousand activities.</summary>
    internal const long MaxBytes = 256L << 20;

    private readonly FileStream _file;
    private readonly ILogger _logger;
    private readonly long _maxBytes;
    private readonly ArrayBufferWriter<byte> _next = new();
    private int _effects;
    private bool _isOver;

    private InputRecorder(FileStream file, long maxBytes, ILogger logger)
    {
        _file = file;
        _maxBytes = maxBytes;
        _logger = logger;
    }

    /// <summary>Starts a recording in a new owner-only file.</summary>
    /// <exception cref="IOException">The file exists or cannot be created.</exception>
    internal static InputRecorder Begin(string path, RecordedProcess process, long maxBytes, ILogger logger)
    {
        FileStreamOptions options = new()
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Share = FileShare.Read,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        InputRecorder recorder = new(new FileStream(path, options), maxBytes, logger);
        RecordingCodec.Write(process, recorder._next);
        recorder.Put();
        return recorder;
    }

    /// <summary>
    /// Records an input before the core sees it, so that an input that causes a crash is in the file.
    /// </summary>
    internal void Add(AgentInput input, Instant now)
    {
        if (_isOver)
        {
            return;
        }

        RecordingCodec.Write(new RecordedStep(now, _effects, input), _next);
        Guard(Put);
        if (input is AgentInput.Tick)
        {
            Flush();
        }
    }

    /// <summary>Sets the number of effects of the last input.</summary>
    internal void SetEffectCount(int effects) => _effects = effects;

    internal void Flush() => Guard(_file.Flush);

    /// <inheritdoc/>
    public void Dispose()
    {
        Flush();
        Guard(_file.Dispose);
    }

    private void Put()
    {
        if (_file.Position + _next.WrittenCount > _maxBytes)
        {
            _isOver = true;
            Log.RecordingFull(_logger, _file.Name, _maxBytes >> 20);
        }
        else
        {
            _file.Write(_next.WrittenSpan);
        }

        _next.Clear();
    }

    private void Guard(Action write)
    {
        try
        {
            write();
        }
        catch (IOException failure)
        {
            if (!_isOver)
            {
                Log.RecordingFailed(_logger, _file.Name, failure.Message);
            }

            _isOver = true;
        }
    }
}
