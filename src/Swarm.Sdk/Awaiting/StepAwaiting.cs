using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Awaiting;

/// <summary>
/// Makes any step awaitable. A campaign file imports this namespace by itself. A project has to ask for it, because the
/// compiler then warns (CS4014) of each step that it does not await.
/// </summary>
public static class StepAwaiting
{
    /// <summary>Lets <c>await</c> call <see cref="Activity.WaitAsync"/>.</summary>
    public static TaskAwaiter GetAwaiter<T>(this T step)
        where T : IAwaitableStep => step.WaitAsync().GetAwaiter();
}
