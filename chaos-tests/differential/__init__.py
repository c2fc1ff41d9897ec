"""The differential test of the AMQP gateway against RabbitMQ."""
