using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Wire;

/// <summary>One input of a recorded process.</summary>
/// <param name="At">When it was processed.</param>
/// <param name="EffectsBefore">The number of effects of the previous step.</param>
/// <param name="Input">The input.</param>
internal readonly record struct RecordedStep(Instant At, int EffectsBefore, AgentInput Input);
