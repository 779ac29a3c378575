using System.Net.Sockets;

namespace Swarm.Agent.Lines;

/// <summary>
/// Connections that say again at least once a second what is lost. Else the pauses double each time: where three of ten
/// packets are lost, a link is silent for more than 2.5 s in a third of all time, and so in a twentieth.
/// </summary>
internal static class SteadySocket
{
    private const int Tcp = 6;
    private const int LongestPauseMillis = 44;

    /// <summary>Makes a connection one of them, where the system can: Linux from 6.15 on.</summary>
    internal static void Use(Socket socket)
    {
        socket.NoDelay = true;
        if (OperatingSystem.IsLinux())
        {
            try
            {
                socket.SetRawSocketOption(Tcp, LongestPauseMillis, BitConverter.GetBytes(1_000));
            }
            catch (SocketException)
            {
                // An older system.
            }
        }
    }
}
