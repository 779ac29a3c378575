namespace Swarm.Core.State.Ledger;

/// <summary>Records that an approval was given, or that the event of a hook has happened.</summary>
/// <param name="Change">The number of the campaign's last change at that time, which identifies the event.</param>
/// <param name="Event">For a hook, the event: start, success or failure.</param>
internal readonly record struct OpenGate(long Change, HookEvent Event = HookEvent.Start);
