using Swarm.Core;

namespace Swarm.Agent.Loop;

/// <summary>The core that the loop steps, and its input recorder, which is null if recording is off.</summary>
internal sealed record RecordedCore(AgentCore Core, InputRecorder? Recorder);
